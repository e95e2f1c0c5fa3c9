import { expect, test } from 'vitest';
import { ProjectFolder } from '../test-support/project-folder.js';
import { refuseChange } from './review-change.js';

test('an edited copy of a shipped description is compared with the shipped recipe', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.30');
  const shipped = await project.cluster();
  const { definition } = shipped;
  const copy = {
    ...shipped,
    definition: { ...definition, image: { ...definition.image, recipe: { peerPorts: '7001' } } },
    images: { shippedRecipe: { peerPorts: '7001 7002' } },
  };
  const start = { source: shipped, origin: 'the last commit' };
  expect(() => refuseChange(start as never, copy as never)).toThrow('cannot lose 7002');
});

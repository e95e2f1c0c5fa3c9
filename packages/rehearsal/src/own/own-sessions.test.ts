import { join } from 'node:path';
import { loadClusters, type OpenThrowaway } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { ProjectFolder } from '../test-support/project-folder.js';
import { withOwnName } from './own-sessions.js';

test('a kept environment gets a definition, so that status and destroy need no release', async () => {
  const [project, kept] = [await ProjectFolder.create(), await ProjectFolder.create()];
  await project.define('3.5.16');
  const { definition } = await project.cluster();
  const access = { region: 'eu-west-1', keyPair: 'test-1' };
  const opened = {
    session: { config: access, stateBucket: 'bucket', folder: join(kept.folder, 'etcd') },
    keep: () => Promise.resolve({ environment: 'test-1', identity: join(kept.folder, 'key') }),
  } as unknown as OpenThrowaway;
  const own = {
    from: definition,
    to: definition,
    neverHealthy: definition,
    contents: new Map(),
    settings: {},
  };
  const { commands } = await withOwnName(opened, { own }).keep();
  expect(await loadClusters(kept.folder)).toMatchObject([
    { name: 'orders', environments: { 'test-1': { ...access, stateBucket: 'bucket' } } },
  ]);
  expect(commands.destroy).toMatch(new RegExp(`^\\(cd ${kept.folder} && node .* destroy test-1 --yes `));
}, 60_000);

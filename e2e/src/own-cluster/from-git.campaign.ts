import { createScratchWorkspace } from '@moult/tools';
import { expect, test } from 'vitest';
import { firstSteps, TeamFolder } from './team-folder.js';

test('installed from the git URL, a team defines and rehearses its own cluster', async () => {
  await using clone = await createScratchWorkspace();
  await using team = await TeamFolder.install(`@moult/moult@git+file://${clone.root}`);
  await firstSteps(team);
  expect(await team.moult('list')).toMatch(/orders +prod +etcd 3\.5\.16/);
}, 1_800_000);

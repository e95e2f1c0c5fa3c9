import { Application, imageStore, Laboratory, observePostgres, writeToPostgres } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { startHeavyLoad } from '../test-support/heavy-load.js';
import { loadService } from './load-service.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

// One upgrade only: the sparse volumes grow with the load's duration, and the local cloud copies one for every snapshot.
test('every node of PostgreSQL is replaced under heavy load, and no acknowledged write is lost', async () => {
  const service = await loadService('postgres');
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(service, 3, [], { imageStore });
  await defineSmallCluster(team, lab, 'postgres');
  const volumeGiB = (await service.workload?.())?.heavyLoad?.volumeGiB;
  await team.edit('"sizeGiB":2}', `"sizeGiB":${String(volumeGiB)}},"instanceType":"t3.small"`);
  await team.moult('apply dev --yes');

  const before = await lab.instances();
  await using load = await startHeavyLoad(lab);
  const application = new Application(lab, writeToPostgres);
  application.begin('checked/');
  const from = performance.now();
  await team.edit('"t3.small"', '"t3.medium"');
  await team.moult('apply dev --yes').finally(() => application.stop());
  const { reachedPerSecond, aimPerSecond } = load.stop();
  const { acknowledged } = application;
  const seconds = Math.round((performance.now() - from) / 1000);
  process.stdout.write(
    `${JSON.stringify({ seconds, reachedPerSecond, acknowledged: acknowledged.length })}\n`,
  );

  expect((await lab.instances()).filter((id) => !before.includes(id))).toHaveLength(3);
  expect(reachedPerSecond).toBeGreaterThanOrEqual(aimPerSecond / 2);
  expect(acknowledged.length).toBeGreaterThan(50);
  // The standbys may still be replaying the load's last transactions.
  await expect
    .poll(async () => (await observePostgres(lab, acknowledged)).map(([, missing]) => missing), {
      timeout: 60_000,
      interval: 1_000,
    })
    .toEqual([[], [], []]);
}, 1_200_000);

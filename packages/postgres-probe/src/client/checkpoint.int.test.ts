import { expect, test } from 'vitest';
import { Cluster } from '../test-support/cluster.js';

test('a checkpoint is taken only after much WAL', async () => {
  await using cluster = await Cluster.start();
  const leader = await cluster.leader();
  const readRedo = () => leader.query('select redo_lsn::text from pg_control_checkpoint()');
  await leader.query('checkpoint');
  const before = await readRedo();

  await leader.client.shortenReplay?.({ deadlineMs: 60_000 });
  expect(await readRedo()).toEqual(before);

  await leader.fillLog(300 * 2 ** 20);
  expect(await readRedo()).toEqual(before);
  await leader.client.shortenReplay?.({ deadlineMs: 60_000 });
  expect(await readRedo()).not.toEqual(before);
});

import { pollUntil } from '@moult/member-fixture';
import { expect, test } from 'vitest';
import { ReplicaSet } from '../test-support/replica-set.js';
import { heavyLoad } from './heavy-load.js';

test('a batch of the heavy load is one transaction of its size, the data stops growing, and the load follows the primary', async () => {
  await using set = await ReplicaSet.create('8.0.23');
  const { primary } = await set.roles();
  const sizeOf = async (database: string, collStats: string): Promise<number> =>
    Number((await set.run(primary, { collStats }, database))['size']);
  const measure = async () => ({
    oplog: await sizeOf('local', 'oplog.rs'),
    data: await sizeOf('rehearsal_load', 'documents'),
    commits: ((await set.run(primary, { serverStatus: 1 }))['transactions'] as { totalCommitted: number })
      .totalCommitted,
  });
  await heavyLoad.open(set.connection);
  // The second call finds the documents.
  const [writer] = await heavyLoad.open(set.connection);
  const write = async (batch: number) => writer?.(batch, AbortSignal.timeout(heavyLoad.deadlineMs));
  await write(0);
  const before = await measure();
  await write(4);
  const after = await measure();
  expect((after.oplog - before.oplog) / heavyLoad.batchSize).toSatisfy(
    (share: number) => share >= 1 && share < 1.2,
  );
  expect(after).toMatchObject({ data: before.data, commits: before.commits + 1 });

  await set.run(primary, { replSetStepDown: 60 });
  await expect(write(5)).rejects.toThrow();
  await pollUntil('a batch on the new primary', () =>
    write(6).then(
      () => true,
      () => null,
    ),
  );
}, 300_000);

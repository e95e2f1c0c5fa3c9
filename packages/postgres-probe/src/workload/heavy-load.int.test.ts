import { expect, test } from 'vitest';
import { z } from 'zod';
import { Cluster } from '../test-support/cluster.js';
import { connectTo } from '../test-support/connection.js';
import { heavyLoad } from './heavy-load.js';

const measures = `select (pg_current_wal_lsn() - '0/0')::float8 as wal, sum(pg_relation_size(oid))::float8 as data
  from pg_class where relnamespace = 'rehearsal_load'::regnamespace and relkind = 'r'`;

test('a batch of the heavy load writes its size to the WAL, and the tables stop growing', async () => {
  await using cluster = await Cluster.start();
  const primary = await cluster.leader();
  const measure = async () =>
    z.tuple([z.object({ wal: z.number(), data: z.number() })]).parse(await primary.query(measures))[0];
  await heavyLoad.open(connectTo(cluster));
  // The second call finds the tables.
  const [write] = await heavyLoad.open(connectTo(cluster));
  await write?.(0, AbortSignal.timeout(heavyLoad.deadlineMs));
  const before = await measure();
  await write?.(4, AbortSignal.timeout(heavyLoad.deadlineMs));
  const after = await measure();
  expect((after.wal - before.wal) / heavyLoad.batchSize).toSatisfy(
    (share: number) => share >= 1 && share < 1.2,
  );
  expect(before.data).toBeGreaterThan(heavyLoad.batchSize);
  expect(after.data).toBe(before.data);
}, 300_000);

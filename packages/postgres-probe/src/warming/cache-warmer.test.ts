import { expect, test } from 'vitest';
import type { CachedBlocks } from '../client/buffer-cache.js';
import type { PostgresClient } from '../client/client.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { CacheWarmer } from './cache-warmer.js';

const call = { token: 't', notAfter: 60_000 };
const blocksOf = (database: string, count = 1): CachedBlocks => ({
  database,
  tablespace: '1663',
  filenode: '16400',
  count,
  ranges: `{[0,${String(count)})}`,
});

/** Members whose caches record what happens to them. Nothing can be loaded in the database `locked`. */
function recordCaches(listed: readonly CachedBlocks[]) {
  const events: string[] = [];
  const record = (event: string): Promise<void> => Promise.resolve(void events.push(event));
  const client = (name: string): Partial<PostgresClient> => ({
    writeKey: () => Promise.resolve(),
    switchOver: () => record('switchover'),
    cache: () => ({
      install: (extension, database = 'postgres') => record(`${name} installs ${extension} in ${database}`),
      list: () => Promise.resolve(name === 'pg-1' ? listed : []),
      load: (database, blocks) =>
        database === 'locked'
          ? Promise.reject(new Error('lock timeout'))
          : record(`${name} loads ${String(blocks.length)} of ${database}`),
    }),
  });
  return { events, client };
}

test("the successor loads the primary's blocks before the switchover, also after a failure", async () => {
  const { events, client } = recordCaches([blocksOf('locked'), blocksOf('shop'), blocksOf('shop')]);
  await fakeCluster({ client }).driver.transferLeadership('pg-1', 'pg-3', call);
  expect(events).toEqual([
    'pg-1 installs pg_buffercache in postgres',
    'pg-1 installs pg_prewarm in locked',
    'pg-1 installs pg_prewarm in shop',
    'pg-3 loads 2 of shop',
    'switchover',
  ]);
});

test('no extension is created in an adopted cluster', async () => {
  const { events, client } = recordCaches([blocksOf('shop')]);
  await fakeCluster({ client, adopted: true }).driver.transferLeadership('pg-1', 'pg-3', call);
  expect(events).toEqual(['pg-3 loads 1 of shop', 'switchover']);
});

test('a repair does not wait for the cache', async () => {
  const { events, client } = recordCaches([blocksOf('shop')]);
  await fakeCluster({ client }).driver.transferLeadership('pg-1', 'pg-3', { ...call, isUrgent: true });
  expect(events).toEqual(['switchover']);
});

test('a primary that cannot commit is left without warming', async () => {
  const { events, client } = recordCaches([blocksOf('shop')]);
  const stalled = (name: string) => ({
    ...client(name),
    writeKey: () => Promise.reject(new Error('timeout')),
  });
  await fakeCluster({ client: stalled }).driver.transferLeadership('pg-1', 'pg-3', call);
  expect(events).toEqual(['switchover']);
});

test('a large cache is warmed in short calls at 64 MiB/s, for a minute at most', async () => {
  const { events, client } = recordCaches(Array.from({ length: 4_000 }, () => blocksOf('shop', 1_024)));
  let time = 0;
  const sleep = (ms: number): Promise<void> => Promise.resolve(void (time += ms));
  const warmer = new CacheWarmer({ now: () => time, sleep, mayInstall: false });
  const successor = () => Promise.resolve(client('pg-3') as PostgresClient);
  const handover = { primary: client('pg-1') as PostgresClient, successor, to: 'pg-3', term: 1 };
  expect(await warmer.prepare(handover, {})).toMatchObject({ kind: 'again', isDownloading: true });
  expect([time, events.length]).toEqual([3_000, 6]);
  while ((await warmer.prepare(handover, {})) !== null) expect(time).toBeLessThanOrEqual(60_000);
  expect([time, events.length]).toEqual([60_000, 120]);
  expect(await warmer.prepare({ ...handover, term: 3 }, {})).not.toBeNull();
});

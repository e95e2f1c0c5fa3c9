import type { ClusterConnection, ConfiguredSettings } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { createClusterValues, declaringFeed, feed } from '../test-support/slots.js';
import { clusterSettings } from './cluster-settings.js';
import * as reading from './read-settings.js';

type Member = Partial<reading.MemberValues>;

/** The members are these values. The primary's server program prints `output` when it parses parameters. */
function openCluster(changes: (node: string) => Member, config = {}, output = '5432') {
  vi.spyOn(reading, 'readSettings').mockResolvedValue(createClusterValues(changes, config));
  vi.spyOn(reading, 'runInNewSession').mockResolvedValue([]);
  const connection = {
    run: () => Promise.resolve({ code: 0, stdout: output, stderr: '' }),
  } as unknown as ClusterConnection;
  return {
    plan: (settings: ConfiguredSettings) => clusterSettings.plan?.(connection, settings),
    findStep: (settings: ConfiguredSettings) => clusterSettings.findStep(connection, settings),
  };
}

const state = (context: string, overriddenBy: reading.ParameterState['overriddenBy'] = null) => ({
  context,
  overriddenBy,
  unapplied: null,
});
const parameters = {
  wal_level: state('postmaster'),
  max_connections: state('postmaster'),
  work_mem: state('user'),
};
const plain: Member = {
  parameters,
  values: { wal_level: 'logical', max_connections: '100', work_mem: '4MB' },
};
const withFeed = (node: string): Member => ({ ...plain, slots: node === 'pg-1' ? [feed] : [] });
const awaitingRestart = (node: string): Member => ({
  ...withFeed(node),
  pendingRestart: ['max_connections'],
});
const stored = { postgresql: { parameters: { wal_level: 'logical', max_connections: 200 } } };
const logicalSlots = { feed: { database: 'shop' } };

test('a limit below its use is refused', async () => {
  const cluster = openCluster((node) => ({ ...withFeed(node), needed: { max_connections: 60 } }));
  expect(await cluster.findStep({ max_connections: 60 })).not.toBeNull();
  await expect(cluster.findStep({ max_connections: 59 })).rejects.toThrow('below the 60');
  await expect(cluster.findStep({ wal_level: 'replica' })).rejects.toThrow('must be logical');
});

test('a value that the server program rejects is not stored, and neither is one that it could not check', async () => {
  const rejecting = openCluster(
    () => plain,
    {},
    '2027-01-01 [7] FATAL:  invalid value for parameter "work_mem": "lots"',
  );
  await expect(rejecting.findStep({ work_mem: 'lots' })).rejects.toMatchObject({
    reasons: ['setting-refused'],
  });
  await expect(openCluster(() => plain, {}, 'not found').findStep({ work_mem: '8MB' })).rejects.toThrow(
    'could not check',
  );
});

test('a parameter that is overridden on any member is refused', async () => {
  const overriding = (node: string): Member =>
    node === 'pg-3' ? { ...plain, parameters: { work_mem: state('user', 'the image') } } : plain;
  await expect(openCluster(overriding).findStep({ work_mem: '8MB' })).rejects.toThrow('by the image on pg-3');
});

test('a reload restarts nothing and loses no slot, and is repeated for a member that lacks the value', async () => {
  const settings = { work_mem: '8MB' };
  expect(await openCluster(withFeed).plan(settings)).toEqual({
    changes: ['work_mem: 4MB → 8MB'],
    cautions: [],
    atRisk: [],
  });
  const loading = (late: string) => (node: string) => ({
    ...plain,
    values: { work_mem: node === late ? '4MB' : '8MB' },
  });
  const config = { postgresql: { parameters: settings } };
  expect(await openCluster(loading('pg-3'), config).findStep(settings)).toEqual({
    says: expect.stringContaining('reloading') as string,
    perform: expect.any(Function) as unknown,
  });
  expect(await openCluster(loading('none'), config).findStep(settings)).toBeNull();
});

test('a restart names the slots that it would lose', async () => {
  const cluster = openCluster(awaitingRestart, stored);
  expect((await cluster.plan({ max_connections: 200 }))?.atRisk).toMatchObject([{ name: 'feed' }]);
  expect(await cluster.findStep({ max_connections: 200 })).toMatchObject({
    node: 'pg-2',
    atRisk: [{ name: 'feed' }],
  });
  const declaring = openCluster(awaitingRestart, { ...stored, ...declaringFeed });
  expect((await declaring.findStep({ max_connections: 200 }))?.atRisk).toEqual([]);
});

test('an existing slot is declared before the restarts, and a new one after them', async () => {
  const cluster = openCluster(awaitingRestart, stored);
  const settings = { max_connections: 200, logicalSlots };
  expect((await cluster.plan(settings))?.atRisk).toEqual([]);
  expect((await cluster.findStep(settings))?.says).toContain('declaring the logical slots feed');
  const empty = openCluster((node) => ({ ...awaitingRestart(node), slots: [] }), stored);
  expect((await empty.findStep(settings))?.says).toContain('restarting');
  expect((await empty.findStep({ logicalSlots }))?.says).toContain('declaring');
});

test('a declaration that would replace the existing slot is refused', async () => {
  const other = { logicalSlots: { feed: { database: 'postgres' } } };
  await expect(openCluster(withFeed, stored).findStep(other)).rejects.toThrow(
    'differs from the existing slot',
  );
});

test('a slot is dropped only by false, which is a loss', async () => {
  const cluster = openCluster(withFeed, { ...stored, ...declaringFeed });
  expect(await cluster.findStep({ logicalSlots: { other: false } })).toBeNull();
  expect((await cluster.findStep({ logicalSlots: { feed: false } }))?.atRisk).toMatchObject([
    { name: 'feed' },
  ]);
});

test('a slot waits for its database, and needs a free name and room', async () => {
  const cluster = openCluster(() => plain, stored);
  const waiting = { logicalSlots: { feed: { database: 'later' } } };
  expect(await cluster.findStep(waiting)).toBeNull();
  expect((await cluster.plan(waiting))?.cautions).toEqual([expect.stringContaining('later does not exist')]);
  await expect(cluster.plan({ logicalSlots: { pg_2: { database: 'shop' } } })).rejects.toThrow(
    'keeps for pg-2',
  );
  const full = openCluster(() => ({ ...plain, needed: { max_replication_slots: 8 } }), stored);
  await expect(full.plan({ logicalSlots })).rejects.toThrow('at least 11');
});

test('the timeouts must satisfy Patroni together with the stored ones', async () => {
  const cluster = openCluster(() => plain, { ttl: 20, loop_wait: 5, retry_timeout: 5 });
  await expect(cluster.plan({ retry_timeout: 10 })).rejects.toThrow('ttl must be at least 25, not 20');
  expect((await cluster.plan({ ttl: 30, retry_timeout: 10 }))?.changes).toEqual([
    'ttl: 20 → 30',
    'retry_timeout: 5 → 10',
  ]);
});

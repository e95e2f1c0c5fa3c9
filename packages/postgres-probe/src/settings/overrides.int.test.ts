import { pollUntil } from '@moult/member-fixture';
import type { DefinedSettings, SettingOverride } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { postgres } from '../service/index.js';
import { Cluster } from '../test-support/cluster.js';
import { connectTo } from '../test-support/connection.js';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start();
}, 300_000);
afterAll(() => cluster[Symbol.asyncDispose]());

function read(
  name: string,
  node: string,
  settings: Partial<DefinedSettings>,
): Promise<readonly SettingOverride[] | null> | undefined {
  const source = postgres.overrides?.find((one) => one.name === name);
  return source?.read(connectTo(cluster), node, { service: {}, cluster: {}, ...settings });
}

test("a value in Patroni's configuration that differs from clusterSettings is reported", async () => {
  const stored = { work_mem: '64MB', enable_sort: false, ttl: 30, retry_timeout: 10 };
  const {
    client,
    spec: { node },
  } = await cluster.leader();
  const { ttl, retry_timeout, ...parameters } = stored;
  await client.changeSettings({ ttl, retry_timeout, postgresql: { parameters } });
  await pollUntil('the new configuration', async () =>
    (await client.settings())['ttl'] === ttl ? true : null,
  );
  const name = "Patroni's dynamic configuration";
  expect(await read(name, node, { cluster: stored })).toEqual([]);
  expect(await read(name, node, { cluster: { ...stored, work_mem: '8MB', ttl: 40 } })).toMatchObject([
    { setting: 'work_mem', value: '64MB', configured: '8MB' },
    { setting: 'ttl', value: '30', configured: '40' },
  ]);
}, 120_000);

test('ALTER SYSTEM is reported on its member, for the parameters of the definition and the image', async () => {
  const [standby, other] = await cluster.followers();
  const content = JSON.stringify({ postgresql: { parameters: { jit: 'off', archive_mode: 'on' } } });
  await standby.started.copyContentToContainer([{ content, target: '/run/postgres/patroni.json' }]);
  const altered = ["work_mem = '32MB'", "DateStyle = 'sql'", 'jit = on', 'archive_mode = off'];
  const harmless = ['enable_seqscan = false', 'max_connections = 90', 'random_page_cost = 2'];
  for (const one of [...altered, ...harmless]) await standby.query(`alter system set ${one}`);
  const settings = {
    service: { datestyle: 'iso', enable_seqscan: false },
    cluster: { work_mem: '8MB', max_connections: 300 },
  };
  const found = await read('ALTER SYSTEM', standby.spec.node, settings);
  expect(found?.toSorted((a, b) => a.setting.localeCompare(b.setting))).toMatchObject([
    { setting: 'archive_mode', remedy: expect.stringContaining('a new location') as string },
    { setting: 'datestyle', value: 'sql', configured: 'iso' },
    { setting: 'jit', value: 'on', configured: 'off' },
    { setting: 'work_mem', value: '32MB', configured: '8MB' },
  ]);
  expect(await read('ALTER SYSTEM', other.spec.node, settings)).toEqual([]);
});

test('a value for all roles is reported, and one for a single role is not', async () => {
  const primary = await cluster.leader();
  await primary.query("alter role all set lock_timeout = '1h'");
  await primary.query("alter role postgres set temp_buffers = '16MB'");
  const service = { lock_timeout: '5s', temp_buffers: '8MB' };
  expect(await read('ALTER ROLE ALL', primary.spec.node, { service })).toMatchObject([
    { setting: 'lock_timeout', value: '1h', configured: '5s' },
  ]);
});

import type { ConfiguredSettings } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../test-support/cluster.js';
import { applySettings, connectTo } from '../test-support/connection.js';
import { clusterSettings } from './cluster-settings.js';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start();
}, 300_000);
afterAll(() => cluster[Symbol.asyncDispose]());

const plan = (settings: ConfiguredSettings) => clusterSettings.plan?.(connectTo(cluster), settings);
const readEverywhere = async (expression: string) =>
  (await Promise.all(cluster.members.map((one) => one.query(`select ${expression} as value`)))).flat();
const everywhere = (value: unknown) => [{ value }, { value }, { value }];

test('parameters and timeouts change without a restart, in any notation', async () => {
  const started = await readEverywhere('pg_postmaster_start_time()');
  const settings = {
    work_mem: '65536kB',
    // PostgreSQL prints these two differently, and Patroni finds the second one unchanged.
    datestyle: 'iso',
    temp_buffers: '8192kB',
    log_line_prefix: `%m 'it\\s' $(true) `,
    enable_seqscan: false,
    'shop.region': 'west',
    ttl: 30,
    retry_timeout: 10,
  };
  const planned = await plan(settings);
  expect(planned).toMatchObject({ cautions: [], atRisk: [] });
  expect(planned?.changes).toEqual(expect.arrayContaining(['work_mem: 4MB → 65536kB', 'ttl: 20 → 30']));

  expect(await applySettings(cluster, settings)).toEqual(['storing the settings in Patroni, and reloading']);

  expect(await readEverywhere("current_setting('work_mem')")).toEqual(everywhere('64MB'));
  expect(await readEverywhere("current_setting('log_line_prefix')")).toEqual(
    everywhere(settings.log_line_prefix),
  );
  expect(await readEverywhere("current_setting('shop.region')")).toEqual(everywhere('west'));
  expect(await (await cluster.leader()).client.settings()).toMatchObject({ ttl: 30, retry_timeout: 10 });
  expect(await readEverywhere('pg_postmaster_start_time()')).toEqual(started);
  expect((await plan(settings))?.changes).toEqual([]);
}, 120_000);

test.each<[ConfiguredSettings, string]>([
  [{ work_mem: '64 parsecs' }, 'invalid value for parameter "work_mem"'],
  [{ work_mem: 1 }, 'outside the valid range'],
  [{ log_destination: 'printer' }, 'Unrecognized key word'],
  [{ timezone: 'Middle/Earth' }, 'Middle/Earth'],
  [{ wrok_mem: '8MB' }, 'not a parameter of PostgreSQL 15'],
  [{ block_size: 4096 }, 'read-only'],
  [{ logicalSlots: { feed: { database: 'postgres', plugin: 'wal2json' } } }, 'needs the plugin wal2json'],
  [{ ttl: 20, retry_timeout: 10 }, 'ttl must be at least 22'],
])('%j is refused before anything is stored', async (settings, message) => {
  await expect(plan(settings)).rejects.toThrow(message);
  await expect(clusterSettings.findStep(connectTo(cluster), settings)).rejects.toThrow(message);
});

test.each(['maintenance_work_mem', 'wal_keep_size'])(
  '%s is refused while ALTER SYSTEM overrides it on a standby',
  async (name) => {
    const [standby] = await cluster.followers();
    await standby.query(`alter system set ${name} = '32MB'`);
    await expect(plan({ [name]: '128MB' })).rejects.toThrow(`ALTER SYSTEM on ${standby.spec.node}:`);
  },
);

test('a parameter that the image overrides is refused, once no change of the image can follow', async () => {
  const [standby] = await cluster.followers();
  const content = JSON.stringify({ postgresql: { parameters: { Random_Page_Cost: 2 } } });
  await standby.started.copyContentToContainer([{ content, target: '/run/postgres/patroni.json' }]);
  const settings = { random_page_cost: 1.1 };
  expect((await plan(settings))?.changes).toEqual(['random_page_cost: 4 → 1.1']);
  await expect(clusterSettings.findStep(connectTo(cluster), settings)).rejects.toThrow(
    `the image on ${standby.spec.node}:`,
  );
});

test('a library is preloaded by restarts, and a value that it rejects is taken back', async () => {
  const settings = { shared_preload_libraries: 'auto_explain', 'auto_explain.log_min_duration': '1000ms' };
  expect((await plan(settings))?.cautions).toEqual([
    expect.stringContaining('shared_preload_libraries restarts'),
  ]);
  const steps = await applySettings(cluster, settings);
  expect(steps.map((one) => one.replace(/ pg-\d$/, '')).slice(1)).toEqual([
    'restarting the standby',
    'restarting the standby',
    'restarting the primary',
  ]);
  expect(await readEverywhere("current_setting('auto_explain.log_min_duration')")).toEqual(everywhere('1s'));

  await expect(applySettings(cluster, { 'auto_explain.log_min_duration': 'soon' })).rejects.toThrow(
    'stored again',
  );
  await expect
    .poll(async () => (await cluster.leader()).client.settings(), { timeout: 20_000 })
    .toMatchObject({ postgresql: { parameters: { 'auto_explain.log_min_duration': '1s' } } });
}, 240_000);

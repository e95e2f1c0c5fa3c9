import { createBuildSubnet, imageStore, Laboratory } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadService } from './load-service.js';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const timeout = 1_800_000;
const slowly = { timeout: 300_000, interval: 2_000 };
const nodes = ['postgres-1', 'postgres-2', 'postgres-3'];
const patronictl = 'runuser -u postgres -- patronictl -c /run/postgres/patroni.json';

let team: TeamFolder;
let lab: Laboratory;
const cleanUp: (() => PromiseLike<void>)[] = [];

beforeAll(async () => {
  const service = await loadService('postgres');
  team = await TeamFolder.withCheckout();
  cleanUp.push(() => team[Symbol.asyncDispose]());
  lab = await Laboratory.open(service, 3, [], { imageStore });
  cleanUp.push(() => lab[Symbol.asyncDispose]());
  // Debian 12 and, after the major upgrade, Debian 13 have different versions of pgBackRest.
  const oldest = { name: 'postgres', version: '15.18', settings: {} };
  await defineSmallCluster(team, lab, oldest, ['copy']);
  await team.edit('"volume":{', '"pointInTimeRecovery":true,"volume":{"throughput":250,');
  await moult('apply dev --yes');
}, timeout);
afterAll(async () => {
  for (const step of cleanUp.toReversed()) await step();
}, timeout);

async function moult(line: string, code = 0) {
  const said = await team.moult(line, code);
  process.stdout.write(`${new Date().toISOString()} moult ${line}\n${said}\n`);
  return said;
}

const query = async (node: string, sql: string) =>
  (await lab.root(node, `cd /; runuser -u postgres -- psql -XAtq -h /run/postgres -c "${sql}"`)).trim();
const queryAll = async (sql: string) => [
  ...new Set(await Promise.all(nodes.map((node) => query(node, sql)))),
];
const readBatches = () =>
  queryAll(
    "select string_agg(batch || ':' || count, ' ' order by batch) from (select batch, count(*) from orders group by 1) one",
  );
const listArchive = async (environment: string) =>
  (await lab.objectNames()).filter((key) => key.startsWith(`moult/${environment}/postgres/archive/`));

async function findPrimary() {
  for (const node of nodes) if ((await query(node, 'select pg_is_in_recovery()')) === 'f') return node;
  throw new Error('no member is the primary');
}

/** Commits a thousand rows, and returns a time just afterwards. */
async function insert(batch: string) {
  const primary = await findPrimary();
  await query(primary, `insert into orders select '${batch}' from generate_series(1, 1000)`);
  return (await query(primary, 'select now()')).replace(' ', 'T');
}

async function waitForHistories(count: number) {
  const script = `cd /; runuser -u postgres -- /usr/lib/moult/archive info --output=json | jq 'map(select(any(.backup[]; .timestamp.stop + 2 < now))) | length'`;
  await expect.poll(async () => Number(await lab.root('postgres-1', script)), slowly).toBe(count);
}

let early: string;

test(
  'a table that is dropped after a replacement of all nodes and a switchover comes back',
  { timeout },
  async () => {
    await query(await findPrimary(), 'create table orders (batch text)');
    await waitForHistories(1);
    early = await insert('a');
    const refusal = await moult('restore dev --to 2020-01-01T00:00Z --yes', 4);
    expect(refusal).toContain('the earliest time in the archive is');
    await insert('b');

    const before = await lab.instances();
    await team.edit('"pointInTimeRecovery":true', '"pointInTimeRecovery":{"retentionDays":7}');
    await moult('apply dev --yes');
    expect((await lab.instances()).filter((id) => before.includes(id))).toEqual([]);
    // Without another base backup, the recovery has to follow the switchover.
    for (const node of nodes) await lab.root(node, 'systemctl stop postgres-backups');
    await insert('c');
    const old = await findPrimary();
    await lab.root(old, `${patronictl} switchover --force`);
    await expect.poll(findPrimary, slowly).not.toBe(old);
    const moment = await insert('d');
    await insert('e');
    await query(await findPrimary(), 'drop table orders');

    await team.killMoult(`restore dev --to ${moment} --yes`, 'is recovering the archive');
    await moult('restore dev --yes');
    expect(await readBatches()).toEqual(['a:1000 b:1000 c:1000 d:1000']);
  },
);

test('a second restore reaches a time before the replacement', { timeout }, async () => {
  await waitForHistories(2);
  await insert('f');
  await moult(`restore dev --to ${early} --yes`);
  expect(await readBatches()).toEqual(['a:1000']);
  await waitForHistories(3);
  await insert('g');
  await moult('plan dev');
});

test('cluster settings rise and fall in place, and others keep their values', { timeout }, async () => {
  const read = () =>
    queryAll(
      "select string_agg(setting, ' ' order by name) from pg_settings where name in ('max_connections', 'max_worker_processes', 'wal_keep_size', 'work_mem')",
    );
  await lab.root('postgres-1', `${patronictl} edit-config --force -p work_mem=5MB`);
  const before = await lab.instances();
  await team.edit(
    '"volume":',
    '"clusterSettings":{"max_connections":150,"max_worker_processes":12,"wal_keep_size":"128MB"},"volume":',
  );
  expect(await moult('apply dev --yes')).toContain('max_connections: 200 → 150');
  expect(await read()).toEqual(['150 12 128 5120']);
  expect(await lab.instances()).toEqual(before);
  expect(await moult('status dev')).not.toMatch(/needs a restart|backup failed/);
  await moult('plan dev');
});

test(
  'a limit below its use is refused, and one that stops the primary is taken back',
  { timeout },
  async () => {
    await query(
      await findPrimary(),
      "select pg_replication_origin_create('o' || n) from generate_series(1, 9) n",
    );
    await team.edit('"max_connections":150', '"max_replication_slots":8');
    expect(await moult('plan dev', 4)).toContain('reason: setting-refused');
    const primary = await findPrimary();
    await query(primary, 'alter system set superuser_reserved_connections = 100');
    await team.edit('"max_replication_slots":8', '"max_connections":90');
    expect(await moult('apply dev --yes', 3)).toContain('its previous values are stored again');
    await expect.poll(() => queryAll('show max_connections'), slowly).toEqual(['150']);
    await query(primary, 'alter system reset all');
    await team.edit('"max_connections":90,"max_worker_processes":12,"wal_keep_size":"128MB"', '');
  },
);

test('a major upgrade starts a new history by itself', { timeout }, async () => {
  await team.edit('"15.18"', '"18.6","upgradeFrom":15');
  await moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
  await moult('apply dev --yes');
  await waitForHistories(4);
  expect(await moult(`restore dev --to ${early} --yes`, 4)).toContain('ran PostgreSQL 15 then');
});

test('a copy has its own archive, and that of its source outlives the cluster', { timeout }, async () => {
  await lab.root('postgres-1', `${patronictl} edit-config --force -s slots.reader.type=physical`);
  await moult('backup dev');
  const late = await insert('h');
  await lab.root(await findPrimary(), 'cd /; runuser -u postgres -- /usr/lib/moult/archive flush');
  await moult('destroy dev --delete-data --yes');
  const [source, end] = [await listArchive('dev'), new Date().toISOString()];
  await moult('restore copy --from dev --yes');
  await expect
    .poll(async () => (await listArchive('copy')).join(' '), slowly)
    .toMatch(/-restore-\S+backup\.manifest/);
  const [instance = ''] = await lab.instances('copy');
  expect(await lab.rootOn(instance, `${patronictl} show-config`)).not.toContain('reader');
  await moult(`restore copy --from dev --to ${late} --yes`);
  const count = `cd /; runuser -u postgres -- psql -XAtq -h /run/postgres -c "select count(*) from orders"`;
  expect(await lab.rootOn(instance, count)).toBe('3000');
  expect(await listArchive('dev')).toEqual(source);
  await moult('destroy copy --delete-data --yes');

  const [, last = ''] =
    /its last commit: --to (\S+Z)/.exec(await moult(`restore dev --to ${end} --yes`, 3)) ?? [];
  await moult('restore dev --abandon');
  await moult(`restore dev --to ${last} --yes`);
  expect(await readBatches()).toEqual(['a:1000 g:1000 h:1000']);
});

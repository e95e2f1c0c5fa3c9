import { setTimeout as sleep } from 'node:timers/promises';
import { TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import {
  Application,
  convertData,
  findPostgresPrimary,
  observePostgres,
  reinitializeCluster,
  writeToPostgres,
} from '@moult/laboratory';
import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from 'vitest';
import { ArchivingCluster, slowly } from '../own-cluster/archiving-cluster.js';
import { startHeavyLoad } from '../test-support/heavy-load.js';
import { measureStatus } from './test-support/measure-status.js';
import { asPostgres, RecoveringCluster } from './test-support/recovering-cluster.js';

// The timeout of each test (ms). The tests in this file share a cluster, and run in order.
const timeout = 900_000;

let cluster: ArchivingCluster;
let lab: ArchivingCluster['lab'];
let members: RecoveringCluster;
let application: Application;

const report = (text: string): boolean => process.stdout.write(`${new Date().toISOString()} ${text}\n`);

/** Runs a step under 20 MB/s of inserts. */
async function runUnderLoad(step: () => Promise<unknown>): Promise<void> {
  await using load = await startHeavyLoad(lab);
  await step();
  report(`load: ${JSON.stringify(load.stop())}`);
}

beforeAll(async () => {
  cluster = await ArchivingCluster.open();
  ({ lab } = cluster);
  members = new RecoveringCluster(cluster);
  application = new Application(lab, writeToPostgres);
  await cluster.create(4);
  application.begin('key/');
}, timeout);
beforeEach(() => {
  onTestFailed(async () => {
    for (const instance of await lab.instances())
      report(await lab.rootOn(instance, "journalctl -u 'postgres*' -n 120 --no-pager").catch(String));
  });
});
afterAll(async () => {
  await application.stop();
  await cluster[Symbol.asyncDispose]();
}, timeout);

test("the image's Patroni keeps its primary running when etcd changes its leader", { timeout }, async () => {
  await members.upload('postgres-1', 'lessor-error.py', '/run/lessor-error.py');
  const command = `${asPostgres} python3 /run/lessor-error.py /usr/lib/postgresql/17/bin`;
  expect(await lab.root('postgres-1', command)).toBe('kept running');
});

test('the slot of an absent standby does not fill a volume at 85 %', { timeout }, async () => {
  const { primary, standbys } = await members.waitForRoles();
  const [absent] = standbys;
  await lab.root(absent, 'systemctl stop postgres');
  const ballast = '/var/lib/moult/data/ballast';
  const bytes = `$(df -PB1 /var/lib/moult/data | awk 'NR == 2 { printf "%.0f", $4 - $2 * 0.15 }')`;
  await lab.root(primary, `fallocate -l ${bytes} ${ballast}`);
  // This is a fifth of the volume, and the slot alone would retain a quarter.
  const free = await members.writeWal(primary, 12);
  report(`at least ${String(free)} of the volume stayed free`);
  await lab.root(primary, `rm ${ballast}`);
  await lab.root(absent, 'systemctl start postgres');
  expect(free).toBeGreaterThan(0.01);
  await members.waitForRoles();
});

test('a switchover warms the cache of the successor, and starts no backup', { timeout }, async () => {
  const { primary, standbys } = await members.waitForRoles();
  const [successor, other] = standbys;
  const filenode = await members.query(
    primary,
    `create role shop; create database shop owner shop;\n\\c shop
     set role shop; create table hot with (autovacuum_enabled = off) as select repeat('x', 1000) from generate_series(1, 70000);
     vacuum freeze hot; select from hot offset 70000; reset role; checkpoint; create table later (); select pg_relation_filenode('hot')`,
  );
  await members.waitForValue(successor, "\\c shop\nselect to_regclass('later')", 'later');
  await members.query(successor, 'checkpoint');
  await members.patronictl(successor, `restart postgres-17 ${successor} --force`);
  await members.waitForRoles();
  await members.query(primary, 'create extension pg_buffercache');
  const cached = `set search_path = public, moult; select count(*) from pg_buffercache where relfilenode = ${filenode} and relforknumber = 0`;
  await members.waitForValue(successor, cached, '0');
  const backups = await members.countBackups(primary);

  await members.query(primary, 'drop extension pg_buffercache');
  await runUnderLoad(() => cluster.moult(`switchover dev ${successor} --yes`));
  // A block has seven rows.
  expect(await members.query(successor, cached)).toBe('10000');
  const time = await cluster.readTime(await lab.instanceOf(successor));
  // The schedule would begin a backup after at most 40 s.
  await sleep(45_000);
  expect(
    await members.query(
      successor,
      "select count(*) from pg_stat_activity where application_name ~ 'BackRest'",
    ),
  ).toBe('0');
  expect(await members.countBackups(successor)).toBe(backups);

  await lab.root(successor, `${asPostgres} /usr/lib/moult/archive flush`);
  const folder = '/var/lib/moult/data/restore.staged';
  const recover = () => lab.root(other, `/usr/lib/moult/archive recover ${folder}/test ${time} 17`);
  await expect.poll(recover, slowly).toMatch(/^done from the base backup .*, with the last commit|^failed/);
  expect(await recover()).toMatch(/^done/);
  await lab.root(other, `rm -r ${folder}`);
  expect(await cluster.readArchive('dev')).toMatchObject({ gaps: [], problems: [] });
});

test('writes resume within seconds if the recovery of a crashed primary hangs', { timeout }, async () => {
  const { primary } = await members.waitForRoles();
  await using _load = await startHeavyLoad(lab);
  const wasHeld = await members.holdStartup(primary, '300 kill');
  const killedAt = Date.now();
  await expect.poll(wasHeld, { timeout: 30_000 }).toBe(true);
  const count = application.acknowledged.length;
  await expect
    .poll(() => application.acknowledged.length, { ...slowly, interval: 50 })
    .toBeGreaterThan(count);
  const pauseMs = Date.now() - killedAt;
  report(`writes resumed ${String(pauseMs)} ms after the crash`);
  // This is less than the leader lock's ttl, so the lock did not just expire.
  expect(pauseMs).toBeLessThan(30_000);
  expect((await members.waitForRoles()).primary).not.toBe(primary);
});

test('a planned restart of the primary may take longer than its start timeout', { timeout }, async () => {
  const { primary } = await members.waitForRoles();
  const settings = '"clusterSettings":{"primary_start_timeout":2,"max_connections":210},"volume":';
  await cluster.team.edit('"volume":', settings);
  const wasHeld = await members.holdStartup(primary, '12');
  expect(await cluster.moult('apply dev --yes')).toContain('primary_start_timeout: 3 → 2');
  expect([await wasHeld(), await findPostgresPrimary(lab)]).toEqual([true, primary]);
  expect(await members.query(primary, 'show max_connections')).toBe('210');
});

test('status reads 14 days of busy WAL in little memory', { timeout }, async () => {
  const { primary } = await members.waitForRoles();
  const measured = await measureStatus(cluster, primary);
  report(JSON.stringify(measured));
  expect(measured.map(({ days }) => days)).toEqual([1, 14, 1, 14, 1, 14]);
  expect(Math.max(...measured.map(({ peakMiB }) => peakMiB))).toBeLessThan(100);
});

test(
  'plain replace brings a terminated standby back from the archive, past an abandoned timeline',
  { timeout },
  async () => {
    const { primary: former, standbys } = await members.waitForRoles();
    const [absent, primary] = standbys;
    const InstanceIds = [await lab.instanceOf(absent)];
    await lab.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds }));
    await members.waitForValue(former, 'select count(*) from pg_stat_replication', '1');
    const needed = await members.readSegment(former);
    await members.writeWal(former, 1);
    await members.archiveAbandonedTimeline(former);
    await members.writeWal(former, 1);
    await members.patronictl(former, `switchover --candidate ${primary} --force`);
    await members.waitForValue(
      primary,
      "select count(*) from pg_stat_replication where sync_state = 'sync'",
      '1',
    );

    // This stands for the half hour after which Patroni drops the slot.
    await members.patronictl(primary, 'edit-config --force -s member_slots_ttl=1');
    await members.waitForValue(primary, 'select count(*) from pg_replication_slots', '1');
    await members.writeWal(primary, 5);
    expect(await members.hasSegment(primary, needed)).toBe(false);

    await runUnderLoad(() => cluster.moult(`replace dev ${absent} --yes`));
    const restored = await lab.root(absent, "journalctl -u postgres -o cat | grep 'restored log file'");
    report(restored);
    expect(restored).toContain(needed);
    expect((await members.waitForRoles()).primary).toBe(primary);
  },
);

test('without an archive, the primary retains WAL for longer than the slot', { timeout }, async () => {
  const { primary, standbys } = await members.waitForRoles();
  const [absent] = standbys;
  await members.query(primary, "alter system set archive_command = 'true'; select pg_reload_conf()");
  await lab.root(absent, 'systemctl stop postgres');
  const needed = await members.readSegment(primary);
  await members.waitForValue(
    primary,
    "select setting::int > 900 from pg_settings where name = 'wal_keep_size'",
    't',
  );
  await members.patronictl(primary, 'edit-config --force -s member_slots_ttl=1');
  await members.waitForValue(primary, 'select count(*) from pg_replication_slots', '1');
  await members.writeWal(primary, 6);
  expect(await members.hasSegment(primary, needed)).toBe(true);
  await lab.root(absent, 'systemctl start postgres');
  await members.waitForRoles();
  await members.waitForValue(primary, 'show wal_keep_size', '256MB');
  expect(await members.patronictl(primary, 'show-config')).not.toContain('moult_wal_retention');
});

test('no acknowledged write is lost', { timeout }, async () => {
  await application.stop();
  await members.waitForRoles();
  report(`${String(application.acknowledged.length)} writes were acknowledged`);
  expect(application.acknowledged.length).toBeGreaterThan(100);
  const listMissing = async () =>
    (await observePostgres(lab, application.acknowledged)).map(([, keys]) => keys);
  await expect.poll(listMissing, slowly).toEqual([[], [], []]);
});

test('a major upgrade works with the start timeout, and keeps it', { timeout }, async () => {
  await application.stop();
  await reinitializeCluster(lab, 15);
  const { primary, standbys } = await members.waitForRoles();
  await members.query(primary, 'create table kept as select 7');
  for (const action of ['check', 'convert'])
    expect(await convertData(lab, primary, [action, '17.12'])).toBe('done');
  for (const node of standbys) expect(await convertData(lab, node, ['copy', '17.12'])).toBe('done');
  expect((await members.waitForRoles()).primary).toBe(primary);
  for (const node of standbys)
    await members.waitForValue(node, 'select left(version(), 13), * from kept', 'PostgreSQL 17|7');
  expect(await members.patronictl(primary, 'show-config')).toContain('primary_start_timeout: 3');
});

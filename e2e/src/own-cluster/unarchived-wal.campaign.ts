import { Application, expectReason, observePostgres, writeToPostgres } from '@moult/laboratory';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ArchivingCluster, slowly } from './archiving-cluster.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const timeout = 1_200_000;

/** A point in time, with the keys that were acknowledged before it. */
interface Moment {
  readonly time: string;
  readonly keys: readonly string[];
}

let cluster: ArchivingCluster;
let application: Application;
let primary: string;

beforeAll(async () => {
  cluster = await ArchivingCluster.open();
  application = new Application(cluster.lab, writeToPostgres);
  await cluster.create();
  primary = await cluster.findPrimary('dev');
  application.begin('key/');
}, timeout);
afterAll(async () => {
  await application.stop();
  await cluster[Symbol.asyncDispose]();
}, timeout);

/** Notes a time between two rows of the table `marks`, once the application has written some more keys. */
async function mark(instance: string, name: string): Promise<Moment> {
  const count = application.acknowledged.length;
  await expect.poll(() => application.acknowledged.length, slowly).toBeGreaterThan(count + 5);
  await cluster.query(instance, `insert into marks values ('before ${name}')`);
  const keys = [...application.acknowledged];
  const time = await cluster.readTime(instance);
  await cluster.query(instance, `insert into marks values ('after ${name}')`);
  return { time, keys };
}

async function restoreTo({ time, keys }: Moment) {
  const leader = await findNode(await cluster.findPrimary('dev'));
  const said = await cluster.moult(`restore dev --to ${time} --yes`);
  expect(/(\S+) has recovered the data/.exec(said)?.[1]).toMatch(new RegExp(`^(?!${leader})postgres-`));
  expect((await observePostgres(cluster.lab, keys)).map(([, missing]) => missing)).toEqual([[], [], []]);
  return cluster.query(await cluster.findPrimary('dev'), "select string_agg(name, ', ') from marks");
}

async function findNode(instance: string) {
  return Object.entries(await cluster.lab.instancesByNode()).find(([, id]) => id === instance)?.[0] ?? '';
}

test(
  'a failing archive fails the monitoring, and blocks no replacement of a standby',
  { timeout },
  async () => {
    await cluster.query(primary, 'create table marks (name text)');
    await cluster.lab.rootOn(primary, 'chmod 600 /run/postgres-archive/pgbackrest.conf');
    await cluster.query(primary, 'select pg_switch_wal()');
    await expect
      .poll(() => cluster.readArchive('dev'), slowly)
      .toMatchObject({
        passesMonitoring: false,
        problems: expect.arrayContaining([{ kind: 'archiving-fails' }]) as unknown,
      });

    const leader = await findNode(primary);
    expectReason({ said: await cluster.moult(`replace dev ${leader} --yes`, 4) }, 'unsafe-setting');
    await cluster.moult(`replace dev ${leader === 'postgres-1' ? 'postgres-2' : 'postgres-1'} --yes`);
  },
);

test(
  "a time in a killed primary's unarchived WAL, and one after the failover, are both recoverable",
  { timeout },
  async () => {
    const { lab } = cluster;
    onTestFinished(() => application.stop());
    const standbys = (await lab.instances()).filter((instance) => instance !== primary);
    // Without another base backup, both recoveries need the WAL that only the killed primary has not archived.
    for (const instance of standbys) await lab.rootOn(instance, 'systemctl stop postgres-backups');
    const unarchived = await mark(primary, 'crash');
    await cluster.query(primary, 'select pg_switch_wal()');
    await lab.cloud.machineFaults.inject({ kind: 'kill', name: 'primary', instanceId: primary });
    await expect.poll(() => cluster.findPrimary('dev', standbys), slowly).toBeDefined();
    const successor = await cluster.findPrimary('dev', standbys);
    const afterFailover = await mark(successor, 'repair');
    for (const _ of [1, 2]) await cluster.query(successor, 'select pg_current_xact_id(), pg_switch_wal()');
    await expect.poll(() => cluster.readArchive('dev'), slowly).toMatchObject({ gaps: [{ to: null }] });

    await cluster.moult('repair dev --yes');
    await expect.poll(() => cluster.readArchive('dev'), slowly).toMatchObject({ gaps: [], problems: [] });
    const info = 'cd /; runuser -u postgres -- /usr/lib/moult/archive info --output=json';
    expect(await lab.rootOn(successor, `${info} | jq '[.[].backup[]] | length'`)).toBe('1');
    await application.stop();

    expect(await restoreTo(afterFailover)).toBe('before crash, after crash, before repair');
    expect(await restoreTo(unarchived)).toBe('before crash');
  },
);

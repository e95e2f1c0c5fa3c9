import { setTimeout as sleep } from 'node:timers/promises';
import { Application, observePostgres, writeToPostgres } from '@moult/laboratory';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ArchivingCluster, slowly } from './archiving-cluster.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const timeout = 1_200_000;
const patronictl = 'runuser -u postgres -- patronictl -c /run/postgres/patroni.json';

let cluster: ArchivingCluster;
let beforeDrop: string;

beforeAll(async () => {
  cluster = await ArchivingCluster.open();
  await cluster.create();
}, timeout);
afterAll(() => cluster[Symbol.asyncDispose](), timeout);

/** Whether the copy's role has the policy for the source's archive. The laboratory checks the nodes' calls against it. */
function isGranted() {
  const calls = cluster.lab.cloud
    .calls({ service: 'iam' })
    .filter(({ parameters }) => parameters['PolicyName'] === 'moult-read-source-archive');
  return calls.findLast(({ action }) => action !== 'GetRolePolicy')?.action === 'PutRolePolicy';
}

/** The files and processes of the copy's instances that contain the key of the source's archive. */
async function findSourceKey() {
  const { lab } = cluster;
  const key = (await lab.secrets('dev').read(['archive-key'])).get('archive-key') ?? '';
  expect(key).toHaveLength(64);
  const places = '/run /tmp /var/tmp /var/log /var/lib/moult /proc/[0-9]*/environ /proc/[0-9]*/cmdline';
  const script = `printf %s ${key} | grep -rlsF -D skip -f - ${places} || :`;
  const found = await Promise.all((await lab.instances('scratch')).map((one) => lab.rootOn(one, script)));
  return found.filter((paths) => paths !== '');
}

test(
  'a database that is dropped after a quiet minute comes back whole beside a cluster that loses no write',
  { timeout },
  async () => {
    const { lab, team } = cluster;
    const primary = await cluster.findPrimary('dev');
    const early = new Application(lab, writeToPostgres);
    early.begin('early/');
    await cluster.query(primary, 'create database shop');
    await cluster.query(primary, 'create table orders as select generate_series(1, 50000) as id', 'shop');
    await cluster.query(
      primary,
      `create subscription feed connection 'host=/nonexistent' publication orders with (connect = false);
      alter subscription feed enable`,
    );
    await lab.rootOn(primary, `${patronictl} edit-config --force -s slots.reader.type=physical`);
    await expect.poll(() => early.acknowledged.length, slowly).toBeGreaterThan(10);
    await early.stop();
    await sleep(60_000);
    beforeDrop = await cluster.readTime(primary);
    await cluster.query(primary, 'drop database shop');

    const late = new Application(lab, writeToPostgres);
    onTestFinished(() => late.stop());
    late.begin('late/');
    const line = `restore scratch --from dev --to ${beforeDrop} --yes`;
    await team.killMoult(line, 'is recovering the archive');
    expect(isGranted()).toBe(true);
    // The node deletes the key by itself, although no command is running.
    await expect.poll(findSourceKey, slowly).toEqual([]);
    expect(await cluster.moult(line)).toContain('every database is intact');
    await late.stop();

    for (const instance of await lab.instances('scratch')) {
      expect(await cluster.query(instance, 'select count(*) from orders', 'shop')).toBe('50000');
      expect(await cluster.query(instance, 'select subenabled, subslotname from pg_subscription')).toBe('f|');
      const keys = await cluster.query(instance, "select key from moult.keys where key ~ '^(early|late)/'");
      expect(keys.split('\n').sort()).toEqual(early.acknowledged.toSorted());
      expect(await lab.rootOn(instance, `${patronictl} show-config`)).not.toContain('reader');
    }
    expect([isGranted(), await findSourceKey()]).toEqual([false, []]);
    await expect.poll(() => cluster.readArchive('scratch'), slowly).toMatchObject({ passesMonitoring: true });

    expect(late.acknowledged.length).toBeGreaterThan(100);
    const seen = await observePostgres(lab, [...early.acknowledged, ...late.acknowledged]);
    expect(seen.map(([, missing]) => missing)).toEqual([[], [], []]);
    expect(await cluster.findPrimary('dev')).toBe(primary);
    expect(await cluster.query(primary, 'select subenabled from pg_subscription')).toBe('t');
  },
);

test('a copy loses its access when its restore fails or is abandoned', { timeout }, async () => {
  const refusal = await cluster.moult('restore scratch --from dev --to 2020-01-01T00:00Z --yes', 4);
  expect(refusal).toContain('the earliest time in the archive is');
  expect([isGranted(), await findSourceKey()]).toEqual([false, []]);

  await cluster.team.killMoult(
    `restore scratch --from dev --to ${beforeDrop} --yes`,
    'is recovering the archive',
  );
  await cluster.moult('restore scratch --abandon');
  expect([isGranted(), await findSourceKey()]).toEqual([false, []]);
  await cluster.moult('plan scratch');
});

import { listClusterInstances, removeResource, tagKeys, tagOf } from '@moult/aws/internal';
import { askPostgres, expectReason, findPostgresPrimary, imageStore, Laboratory } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AdvisedCluster, findNext } from './advised-cluster.js';
import { loadService } from './load-service.js';
import { slowly } from './printed-commands/follow-advice.js';
import { createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file share one cluster, and run in order.
const timeout = 1_200_000;

/** The time (ms) in which the printed commands must lead to a healthy cluster, and their largest number without `status`. */
const limits = { ms: 300_000, commands: 4 };

const patronictl = 'runuser -u postgres -- patronictl -c /run/postgres/patroni.json';

let cluster: AdvisedCluster;
const cleanUp: AsyncDisposable[] = [];

beforeAll(async () => {
  const service = await loadService('postgres');
  const team = await TeamFolder.withCheckout();
  cleanUp.push(team);
  const lab = await Laboratory.open(service, 3, [], { imageStore });
  cleanUp.push(lab);
  await createSmallCluster(team, lab, 'postgres');
  cluster = new AdvisedCluster(service, lab, team);
}, timeout);
afterAll(async () => {
  for (const one of cleanUp.toReversed()) await one[Symbol.asyncDispose]();
}, timeout);

async function terminate(node: string): Promise<void> {
  const { lab } = cluster;
  await removeResource(lab.clients.ec2, { kind: 'instance', id: await lab.instanceOf(node) });
}

/** Runs what is advised, or `status` if nothing is, until `status` advises nothing. Returns the commands other than `status`. */
async function followUntilIdle(): Promise<readonly string[]> {
  const began = Date.now();
  const followed: string[] = [];
  for (let { next } = await cluster.readStatus(); next !== '';) {
    expect(Date.now() - began, followed.join('\n')).toBeLessThan(2 * limits.ms);
    if (!next.startsWith('status ')) {
      expect(followed.push(next), followed.join('\n')).toBeLessThanOrEqual(limits.commands);
      next = findNext(await cluster.paste(`${next} --yes`, 'any'));
    }
    if (next === '' || next.startsWith('status ')) ({ next } = await cluster.readStatus());
  }
  const tookMs = Date.now() - began;
  process.stdout.write(`the advice took ${String(Math.round(tookMs / 1_000))} s: ${followed.join('; ')}\n`);
  expect.soft(tookMs).toBeLessThan(limits.ms);
  return followed;
}

async function expectOneReleaseWithoutSpare(): Promise<void> {
  const id = { environment: 'dev', cluster: 'postgres' };
  const instances = await listClusterInstances(cluster.lab.clients.ec2Reads, id);
  expect(instances.map(({ node }) => node).toSorted()).toEqual(['postgres-1', 'postgres-2', 'postgres-3']);
  expect(new Set(instances.map(({ tags }) => tagOf(tags, tagKeys.release))).size).toBe(1);
}

/** Writes until the primary has removed its current WAL file, although it retains as much as its volume has room for. */
async function outgrowRetention(primary: string): Promise<void> {
  const ask = (sql: string) => askPostgres(cluster.lab, primary, sql);
  const file = await ask('select pg_walfile_name(pg_current_wal_lsn() + 1)');
  const batch = "select pg_logical_emit_message(false, 'test', ''), pg_switch_wal();\n".repeat(8);
  // Twenty batches are more than the volume holds.
  for (let batches = 0; batches < 20; batches += 1) {
    await ask(`${batch}checkpoint`);
    if ((await ask(`select count(*) from pg_ls_waldir() where name = '${file}'`)) === '0') return;
  }
  throw new Error(`${primary} still has ${file}`);
}

test(
  'a terminated standby whose WAL is gone, without an archive, is rebuilt at the first advice',
  { timeout },
  () =>
    cluster.writeDuring(async () => {
      const { lab } = cluster;
      const [primary = '', standby = ''] = await cluster.listNodes();
      await terminate(standby);
      // In place of the half hour after which Patroni drops the slot of an absent member.
      await lab.root(primary, `${patronictl} edit-config --force -q -s member_slots_ttl=1`);
      const slots = `select count(*) from pg_replication_slots where slot_name = '${standby.replace('-', '_')}'`;
      await expect.poll(() => askPostgres(lab, primary, slots), { ...slowly, timeout: 120_000 }).toBe('0');
      await lab.root(primary, `${patronictl} edit-config --force -q -s member_slots_ttl=null`);
      expect((await cluster.readStatus()).next).toMatch(new RegExp(`^replace .*${standby}$`));

      await outgrowRetention(primary);
      await cluster.awaitCause([standby], 'stale-data', /removed the WAL/);
      expect(await followUntilIdle()).toEqual([expect.stringMatching(`^replace .*${standby} --rebuild$`)]);
      await expectOneReleaseWithoutSpare();
    }),
);

test('the advice ends in health after the primary is terminated during a paused upgrade', { timeout }, () =>
  cluster.writeDuring(async () => {
    const { lab, team } = cluster;
    await team.edit('"volume":', '"instanceType":"t3.medium","volume":');
    const pause = () => cluster.paste('pause dev --because lunch').then(() => undefined);
    expectReason({ said: await team.disturbMoult('apply dev --yes', /take-down +✓/, pause, 3) }, 'paused');
    await terminate(await findPostgresPrimary(lab));
    await followUntilIdle();
    await expectOneReleaseWithoutSpare();
  }),
);

import {
  DeleteVolumeCommand,
  StartInstancesCommand,
  StopInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import {
  Application,
  askPostgres,
  expectHalt,
  reinitializeCluster,
  imageStore,
  Laboratory,
  findPostgresPrimary,
  postgresSettings,
  scripts,
  observePostgres,
  writeToPostgres,
} from '@moult/laboratory';
import { postgres } from '@moult/postgres-probe/service';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { plant } from './testing/planted.js';
import { terminate } from './testing/terminate.js';

const { v3 } = scripts.postgres;
const env = { MOULT_SETTINGS: postgresSettings };
const all = (version: string) => Array.from({ length: 3 }, () => [version, []]);

let lab: Laboratory;

beforeAll(async () => {
  const seed = Math.floor(Math.random() * 1_000);
  lab = await Laboratory.open(postgres, seed, ['images/postgres/v3'], { imageStore });
  const made = await lab.type([v3, 'create'], { env });
  expect(made.code, made.said).toBe(0);
}, 900_000);

afterAll(() => lab[Symbol.asyncDispose]());

const nodes = async (): Promise<readonly string[]> => (await lab.describe()).nodes.map(({ name }) => name);

// A signal that an earlier test left would inject the fault before the upgrade has begun.
beforeEach(async () => {
  for (const node of await nodes()) await lab.root(node, 'rm -f /run/postgres/at-work');
}, 120_000);

/** Expects that every member runs this version and has every acknowledged write. */
async function expectAll(version: string, { acknowledged }: Application): Promise<void> {
  expect(acknowledged.length).toBeGreaterThan(10);
  await expect
    .poll(() => observePostgres(lab, acknowledged).catch(String), { timeout: 120_000 })
    .toEqual(all(version));
}

/** Cuts an instance's power, starts it again, and waits until it accepts SSH. */
async function crash(node: string): Promise<void> {
  const InstanceIds = [await lab.instanceOf(node)];
  const { ec2 } = lab.clients;
  await ec2.send(new StopInstancesCommand({ InstanceIds, Force: true }));
  await expect
    .poll(() => ec2.send(new StartInstancesCommand({ InstanceIds })).then(() => 'started', String), {
      timeout: 60_000,
    })
    .toBe('started');
  await expect.poll(() => lab.root(node, 'echo back').catch(String), { timeout: 120_000 }).toBe('back');
}

/**
 * Waits until the test's wrapper script around a PostgreSQL program signals on one of these nodes that it is running, and returns that
 * node. Fails with the upgrade's output if that ends first.
 */
async function waitForWrapper(
  candidates: readonly string[],
  upgrade: Promise<{ readonly said: string }>,
): Promise<string> {
  let output: string | undefined;
  let found: string | undefined;
  void upgrade.then(({ said }) => (output = said));
  const takeSignal = async (): Promise<string | undefined> => {
    for (const node of candidates)
      found ??= await lab.root(node, `rm /run/postgres/at-work && echo ${node}`).catch(() => undefined);
    return found;
  };
  await expect.poll(() => output ?? takeSignal(), { timeout: 300_000 }).toBeDefined();
  expect(output).toBeUndefined();
  return found ?? '';
}

test('an upgrade whose pg_upgrade fails reports why, and resumes once that is fixed', async () => {
  await reinitializeCluster(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('failed/');
  const leader = await findPostgresPrimary(lab);
  const script = `"$real" "$@" || exit 1
case "$*" in *--link*) echo 'the disk is on fire'; exit 1 ;; esac`;
  const mend = await plant(lab, { node: leader, program: 'pg_upgrade', script });
  const halted = await lab.type([v3, 'upgrade'], { env });
  expect(halted.code, halted.said).toBe(3);
  expectHalt(halted, { subject: /^cluster/, step: 'convert-data' });
  expect(halted.said).toContain('the disk is on fire');
  await expectAll('15.20', application);
  await mend();
  const end = await lab.type([v3, 'resume', '--because', 'the fire is out'], { env });
  expect(end.code, end.said).toBe(0);
  await application.stop();
  await expectAll('17.12', application);
}, 1_200_000);

test('an upgrade resumes after a crash of the converting instance, and after one of a copying instance', async () => {
  await reinitializeCluster(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('crashed/');
  const leader = await findPostgresPrimary(lab);
  const members = await nodes();
  const mend = await plant(lab, {
    node: leader,
    program: 'pg_upgrade',
    script: `"$real" "$@" || exit 1
case "$*" in *--link*) touch /run/postgres/at-work; sleep 600 ;; esac`,
  });
  const copying = await Promise.all(
    members.map((node) =>
      plant(lab, {
        node,
        program: 'pg_basebackup',
        script: `touch /run/postgres/at-work; exec "$real" "$@" --max-rate=4M`,
      }),
    ),
  );
  const upgrade = lab.type([v3, 'upgrade'], { env });
  await waitForWrapper([leader], upgrade);
  await crash(leader);
  await mend();
  // Any member may be the primary after the crash, and so any may be the first to copy.
  await crash(await waitForWrapper(members, upgrade));
  for (const one of copying) await one();
  const end = await upgrade;
  expect(end.code, end.said).toBe(0);
  await application.stop();
  await expectAll('17.12', application);
}, 1_800_000);

test('if the converting instance is terminated, the run moves its volume to a new one and continues', async () => {
  await reinitializeCluster(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('gone/');
  const leader = await findPostgresPrimary(lab);
  await plant(lab, {
    node: leader,
    program: 'pg_upgrade',
    script: `"$real" "$@" || exit 1
case "$*" in *--link*) touch /run/postgres/at-work; sleep 600 ;; esac`,
  });
  const upgrade = lab.type([v3, 'upgrade'], { env });
  await waitForWrapper([leader], upgrade);
  await terminate(lab, leader);
  const end = await upgrade;
  expect(end.code, end.said).toBe(0);
  await application.stop();
  await expectAll('17.12', application);
}, 1_800_000);

/** Cuts the power of a node's instance, terminates it, and deletes its data volume. */
async function destroyWithVolume(node: string, instance: string): Promise<void> {
  const { ec2 } = lab.clients;
  await ec2.send(new StopInstancesCommand({ InstanceIds: [instance], Force: true }));
  await ec2.send(new TerminateInstancesCommand({ InstanceIds: [instance] }));
  const deletion = new DeleteVolumeCommand({ VolumeId: (await lab.volumes())[node] });
  await expect
    .poll(() => ec2.send(deletion).then(() => 'deleted', String), { timeout: 60_000 })
    .toBe('deleted');
}

// Safety rule: PostgreSQL 17 acknowledges no commit that only the converted volume holds.
test('if the primary and its volume are lost right after the first new commit, no commit is lost', async () => {
  await reinitializeCluster(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('deleted/');
  const leader = await findPostgresPrimary(lab);
  const instance = await lab.instanceOf(leader);
  const standbys = (await nodes()).filter((node) => node !== leader);
  const signal = `case "$*" in *--link*) touch /run/postgres/at-work ;; esac; exec "$real" "$@"`;
  await plant(lab, { node: leader, program: 'pg_upgrade', script: signal });
  // A large database takes hours to copy.
  const slow = 'while [ ! -e /run/postgres/copy-now ]; do sleep 1; done; exec "$real" "$@"';
  for (const node of standbys) await plant(lab, { node, program: 'pg_basebackup', script: slow });
  const upgrade = lab.type([v3, 'upgrade'], { env });
  await waitForWrapper([leader], upgrade);
  const { length } = application.acknowledged;
  await expect
    .poll(() => application.acknowledged.length, { timeout: 120_000, interval: 10 })
    .toBeGreaterThan(length);
  await destroyWithVolume(leader, instance);
  const firstCommit = `select count(*) from moult.keys where key = '${application.acknowledged[length] ?? ''}'`;
  const counts = () => Promise.all(standbys.map((node) => askPostgres(lab, node, firstCommit).catch(String)));
  await expect.poll(counts, { timeout: 30_000 }).toContain('1');

  for (const node of standbys) await lab.root(node, 'touch /run/postgres/copy-now');
  const halted = await upgrade;
  expect(halted.code, halted.said).toBe(3);
  expectHalt(halted, { subject: /^cluster/, step: 'copy-data' });
  const beforeRebuild = application.acknowledged.length;
  await expect
    .poll(() => application.acknowledged.length, { timeout: 60_000 })
    .toBeGreaterThan(beforeRebuild);
  const aborted = await lab.type([v3, 'abort', '--because', 'the volume is deleted'], { env });
  expect(aborted.code, aborted.said).toBe(3);
  const rebuilt = await lab.type([v3, 'replace', leader, '--rebuild', '--yes'], { env });
  expect(rebuilt.code, rebuilt.said).toBe(0);
  await application.stop();
  await expectAll('17.12', application);
}, 1_800_000);

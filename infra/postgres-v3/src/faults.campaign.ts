import { StartInstancesCommand, StopInstancesCommand, TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import { postgresService } from '@moult/cli';
import {
  Application,
  expectHalt,
  foundAnew,
  imageStore,
  Laboratory,
  leaderOfPostgres,
  phrases,
  postgresSettings,
  scripts,
  seenOfPostgres,
  writeToPostgres,
} from '@moult/laboratory';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { plant } from './testing/planted.js';

const { v3 } = scripts.postgres;
const env = { MOULT_SETTINGS: postgresSettings };
const all = (version: string) => Array.from({ length: 3 }, () => [version, []]);

let lab: Laboratory;

beforeAll(async () => {
  const seed = Math.floor(Math.random() * 1_000);
  lab = await Laboratory.open(postgresService, seed, ['images/postgres/v3'], { imageStore });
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
    .poll(() => seenOfPostgres(lab, acknowledged).catch(String), { timeout: 120_000 })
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
  await foundAnew(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('failed/');
  const leader = await leaderOfPostgres(lab);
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
  await foundAnew(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('crashed/');
  const leader = await leaderOfPostgres(lab);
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

/** Terminates a node's instance. */
async function terminate(node: string): Promise<void> {
  const InstanceIds = [await lab.instanceOf(node)];
  await lab.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds }));
}

test('if the converting instance is terminated, the run moves its volume to a new one and continues', async () => {
  await foundAnew(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('gone/');
  const leader = await leaderOfPostgres(lab);
  await plant(lab, {
    node: leader,
    program: 'pg_upgrade',
    script: `"$real" "$@" || exit 1
case "$*" in *--link*) touch /run/postgres/at-work; sleep 600 ;; esac`,
  });
  const upgrade = lab.type([v3, 'upgrade'], { env });
  await waitForWrapper([leader], upgrade);
  await terminate(leader);
  const end = await upgrade;
  expect(end.code, end.said).toBe(0);
  await application.stop();
  await expectAll('17.12', application);
}, 1_800_000);

// Safety rule: until a standby has copied the converted data, the writes that PostgreSQL 17 acknowledged exist only on the leader's volume.
test('if it is terminated before the others have a copy, no member continues without its writes, and none is lost', async () => {
  await foundAnew(lab, 15);
  const application = new Application(lab, writeToPostgres);
  application.begin('window/');
  const leader = await leaderOfPostgres(lab);
  const [first = '', last = ''] = (await nodes()).filter((node) => node !== leader);
  const mend = await plant(lab, {
    node: first,
    program: 'pg_basebackup',
    script: `touch /run/postgres/at-work; exec "$real" "$@" --max-rate=500k`,
  });
  const upgrade = lab.type([v3, 'upgrade'], { env });
  await waitForWrapper([first], upgrade);
  const { length } = application.acknowledged;
  await expect.poll(() => application.acknowledged.length, { timeout: 60_000 }).toBeGreaterThan(length + 5);
  await terminate(leader);
  await mend();
  await expect
    .poll(() => lab.root(last, '/usr/lib/moult/convert-data undo 2>&1 || :'), {
      timeout: 60_000,
      interval: 500,
    })
    .toContain(phrases.undoMayLoseWrites);
  const end = await upgrade;
  expect(end.code, end.said).toBe(0);
  await application.stop();
  await expectAll('17.12', application);
}, 1_800_000);

// @module-tag programs
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DeleteObjectCommand, GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { type ClusterSession, readCurrentStackState, stateLocation } from '../session/cluster-session.js';
import { account, type Answers, testSession } from '../../testing/test-session.js';
import { findApplicablePlan, type LastPlan, planStackChanges } from './planned-changes.js';
import { workspaceOf } from './with-cluster-lease.js';
import { admitStep } from '../../testing/run-commands.js';

/** The AWS responses. A test changes them to simulate drift. */
let answers: Record<string, object>;
let session: ClusterSession;
let said: readonly string[];
let spec: ClusterSpec;

beforeEach(() => {
  answers = {};
  const ec2 = account({});
  ec2.send = (command: object) => Promise.resolve((answers as Answers)[command.constructor.name] ?? {});
  const made = testSession(ec2);
  said = made.said;
  spec = { release: 'infra-v1' } as ClusterSpec;
  const synthesise = (of: ClusterSpec, folder: string): string => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'cdk.tf.json'), JSON.stringify(of));
    return folder;
  };
  session = { ...made.session, release: { ...made.session.release, synthesise } };
  const program = join(session.folder, 'terraform-stand-in');
  const change = { resource: { addr: 'aws_vpc.network', resource_type: 'aws_vpc' }, action: 'update' };
  writeFileSync(
    program,
    `#!/bin/sh
echo "$1" >> "${session.folder}/started"
case "$1" in
  plan) echo saved >tfplan; echo '${JSON.stringify({ type: 'planned_change', change })}' ;;
  show) echo '{}' ;;
esac
`,
  );
  chmodSync(program, 0o700);
  vi.stubEnv('MOULT_TERRAFORM', program);
});

/** The Terraform commands that were run so far. */
function started(): readonly string[] {
  const file = join(session.folder, 'started');
  return existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [];
}

async function changed(last: LastPlan = 'counts'): Promise<readonly string[]> {
  const { signal } = new AbortController();
  const leased = {
    session: admitStep(session),
    signals: { leave: signal, stop: signal },
    still: () => Promise.resolve(),
  };
  const state = await readCurrentStackState(session);

  const changes = await planStackChanges(workspaceOf(leased), session.clients, { spec, state, last });
  return changes.map(({ action, address }) => `${action} ${address}`);
}

const update = ['update aws_vpc.network'];

test('if nothing has changed, Terraform is not started, and its last plan is returned', async () => {
  expect(await changed()).toEqual(update);
  const before = started();
  expect(before).toEqual(['init', 'plan', 'show']);
  expect(await changed()).toEqual(update);
  expect(started()).toEqual(before);
  expect(said.at(-1)).toBe('terraform: not started, because nothing has changed since its last plan');
});

/** Writes an object beside the state, or the state itself. */
async function write(name: string, Body: string): Promise<void> {
  const { bucket: Bucket, key } = stateLocation(session);
  await session.clients.s3.send(new PutObjectCommand({ Bucket, Key: `${key}${name}`, Body }));
}

async function writtenState(): Promise<object> {
  const { bucket: Bucket, key: Key } = stateLocation(session);
  const { Body } = await session.clients.s3.send(new GetObjectCommand({ Bucket, Key }));
  return JSON.parse((await Body?.transformToString()) ?? '') as object;
}

// Safety rule: a cached plan is reused only if nothing has changed. Each input that `planStackChanges` compares has a case here.
test.each<readonly [string, () => Promise<void> | void]>([
  ['a resource has changed', () => void (answers['DescribeVpcsCommand'] = { Vpcs: ['changed'] })],
  ['another release is planned', () => void (spec = { ...spec, release: 'infra-v2' })],
  [
    'the provider lock has changed',
    () => writeFileSync(join(session.folder, 'terraform/.terraform.lock.hcl'), 'x'),
  ],
  ['the state is locked', () => write('.tflock', '{}')],
  ['the state was written', async () => write('', JSON.stringify({ ...(await writtenState()), serial: 2 }))],
])('Terraform plans again where %s', async (_, change) => {
  await changed();
  await change();
  await changed();
  expect(started().filter((work) => work === 'plan')).toHaveLength(2);
});

test("a change during Terraform's plan causes a new plan next time", async () => {
  session.clients.ec2Reads.send = () => Promise.resolve({ Vpcs: [started().includes('plan')] });
  await changed();
  await changed();
  expect(started().filter((work) => work === 'plan')).toHaveLength(2);
});

test('the convergence check does not reuse an earlier plan', async () => {
  await changed();
  await changed('ignored');
  expect(started().filter((work) => work === 'plan')).toHaveLength(2);
});

async function findShownPlan() {
  const { signal } = new AbortController();
  const workspace = workspaceOf({
    session: admitStep(session),
    signals: { leave: signal, stop: signal },
    still: () => Promise.resolve(),
  });
  const folder = await workspace.synthesise(spec, join(session.folder, 'terraform'));
  return findApplicablePlan(workspace, session.clients, {
    folder,
    spec,
    state: await readCurrentStackState(session),
  });
}

test.each<[string, () => unknown]>([
  ['the configuration has changed', () => (spec = { ...spec, release: 'infra-v2' })],
  ['the state has changed', async () => write('', JSON.stringify({ ...(await writtenState()), serial: 99 }))],
  ['a resource has changed', () => (answers['DescribeVpcsCommand'] = { Vpcs: [{ VpcId: 'vpc-0b' }] })],
  ['the state is locked', () => write('.tflock', '{}')],
  [
    'another plan has overwritten its file',
    () => writeFileSync(join(session.folder, 'terraform/tfplan'), 'destroy'),
  ],
  ['it is ten minutes old', () => vi.setSystemTime(Date.now() + 600_000)],
])('the plan that was shown can be applied, unless %s', async (_, change) => {
  onTestFinished(() => void vi.useRealTimers());
  await changed();
  expect(await findShownPlan()).toMatchObject({ file: 'tfplan', changes: [{ address: 'aws_vpc.network' }] });
  await change();
  expect(await findShownPlan()).toBeNull();
});

test('the plan of a new stack can be applied, unless it takes over kept volumes', async () => {
  const { bucket: Bucket, key: Key } = stateLocation(session);
  await session.clients.s3.send(new DeleteObjectCommand({ Bucket, Key }));
  await changed();
  expect(await findShownPlan()).not.toBeNull();
  spec = { ...spec, adopt: { 'kv-1': 'vol-0a' } };
  await changed();
  expect(await findShownPlan()).toBeNull();
});

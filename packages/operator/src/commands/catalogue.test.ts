import { expect, test } from 'vitest';
import { ClusterError } from './api.js';
import { catalogue } from './catalogue.js';
import { execute } from './execute.js';
import { statusCommand } from './status/index.js';
import { upgradeCommand } from './upgrade/index.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { callDefined, callAdopted, callRelease } from '../testing/simulated-callers.js';
import { runUntil } from '../testing/unfinished-operations.js';
import { stateKey } from '../testing/recorded-session.js';
import {
  type CommandSetup,
  setUpProject,
  setUpReadyAccount,
  setUpThrowaway,
} from '../testing/command-setups.js';
import { simulateAdoption } from '../testing/simulated-adoption.js';
import { failureCode, simulateShells } from '../testing/simulated-shells.js';
import { readStoredVerdict } from '../adopted/image-verdicts.js';
import { resolved } from '../testing/definitions.js';
import { definedConsul } from '../testing/defined-consul.js';

type Setup = () => CommandSetup | Promise<CommandSetup>;

/** One command on one kind of cluster: its request, and the fields of its execution or its error, and of the `state` afterwards. */
type Case = readonly [setUp: Setup, request: object, expected: object];

/** A cluster of version 1 whose definition names version 2, after these commands. */
const edited =
  (...lines: readonly string[]) =>
  async () => {
    const operator = new SimulatedOperator();
    operator.edit({ version: '2' });
    for (const line of lines) await operator.run(line);
    return callDefined(operator);
  };

async function upgrading() {
  const operator = new SimulatedOperator();
  operator.edit({ version: '2' });
  await runUntil(operator, 'apply', 'retire-old');
  // This ends the interruption.
  await operator.run('status');
  return callDefined(operator);
}

/** The state is the number of running instances and of volumes, and whether Terraform has a state. */
function destroyable(): CommandSetup {
  const operator = new SimulatedOperator();
  const { machines, disks } = operator.scenario.world.cloud;
  const readState = () => ({
    running: [...machines.values()].filter(({ state }) => state === 'running').length,
    volumes: disks.size,
    hasStack: operator.account.store.objects.has(stateKey),
  });
  return { ...callDefined(operator), readState };
}

function withShells() {
  simulateShells();
  return callDefined(new SimulatedOperator());
}

/** The state is the node of each log line. */
const logging = (setUp: Setup) => async () => {
  const nodes: string[] = [];
  const request = { onLine: (_: string, node: string) => void nodes.push(node) };
  return { ...(await setUp()), request, readState: () => nodes };
};

/** The state is the result of `status`. */
const withStatus = (setUp: Setup) => async () => {
  const caller = await setUp();
  return { ...caller, readState: async () => (await execute(statusCommand, {}, caller)).result };
};

const newImage = { image: 'ami-2', serviceVersion: '2', writes: false };
const adopted = async () => callAdopted(await simulateAdoption());

/** The state is the version that the data is finalized to. */
async function adoptedAndUpgraded() {
  const world = await simulateAdoption();
  const caller = callAdopted(world);
  await execute(upgradeCommand, newImage, caller);
  return { ...caller, readState: () => world.service.format };
}

/** An upgrade that was interrupted while its first node was stopped. */
async function adoptedAndUpgrading() {
  const world = await simulateAdoption();
  const { session, stopped } = world;
  const readStopRequest = () => (stopped.length > 0 ? 'now' : 'none');
  const account = {
    ...session.account,
    interrupts: { ...session.account.interrupts, readStopRequest },
  } as const;
  const upgraded = execute(
    upgradeCommand,
    newImage,
    callAdopted({ ...world, session: { ...session, account } }),
  );
  await expect(upgraded).rejects.toMatchObject({ exitCode: 130 });
  return callAdopted(world);
}

async function adoptedAndDefined() {
  const definition = resolved('2', { image: { ...resolved().image, id: 'ami-2' } });
  const world = await simulateAdoption();
  const defined = definedConsul(definition, world.session.account.folder);
  return callAdopted(world, { ...defined, adopted: 'kv', access: {}, requireRehearsal: false });
}

/** The state is the stored verdict on the new image. */
async function adoptedWithVerdict() {
  const world = await simulateAdoption();
  const { account, cluster } = world.session;
  const readState = async () => (await readStoredVerdict(account, cluster, newImage.image)).verdict;
  return { ...callAdopted(world), readState };
}

const adoptedProject = () =>
  setUpProject({ image: { id: 'ami-0123456789abcdef0' }, environments: { prod: { adopted: 'kv' } } });

const ran = (intent: string) => ({ changes: { runs: [{ intent, end: { outcome: 'done' } }] } });
const idle = { changes: { runs: [] }, next: null };
const aborted = { reasons: ['aborted'], exitCode: 3 };
const because = 'a test';
const healthy = { result: { situation: 'created', nodes: Array(3).fill({ isHealthy: true }) } };
const journaled = { result: expect.arrayContaining([expect.objectContaining({ seq: 0 })]) as unknown };
const policy = { result: { Version: '2012-10-17' } };
const switched = { result: { previousLeader: 'kv-3', leader: 'kv-1' } };
const program = { run: () => Promise.resolve(failureCode) };
const failed = { result: failureCode };
const logged = { state: ['kv-1', 'kv-2', 'kv-3'] };
const fine = ['credentials', 'state bucket', 'key pair', 'image', 'instance type'].map(
  (subject) => expect.objectContaining({ subject, state: 'fine' }) as unknown,
);
const built = { built: ['ami-00000001'], pinned: [{ imageId: 'ami-00000001' }] };

const provisionedCases: Readonly<Record<string, Case>> = {
  plan: [edited(), {}, { result: { hasChanges: true, basis: { image: 'ami-2' } } }],
  apply: [edited(), {}, ran('upgrade')],
  create: [() => callRelease('1'), {}, { result: { cluster: { release: 'infra-v1' }, took: null } }],
  upgrade: [() => callRelease('2'), {}, ran('upgrade')],
  rollback: [edited('apply'), {}, ran('rollback')],
  finalize: [edited('apply'), {}, idle],
  repair: [edited(), {}, idle],
  replace: [edited(), { nodes: ['kv-2'] }, ran('heal')],
  restart: [edited(), {}, ran('restart')],
  switchover: [edited(), {}, switched],
  destroy: [destroyable, {}, { state: { running: 0, volumes: 3, hasStack: false } }],
  status: [edited(), {}, healthy],
  connect: [edited(), program, failed],
  logs: [logging(withShells), {}, logged],
  ssh: [withShells, { words: ['kv-2', 'fail'] }, failed],
  outputs: [edited(), {}, { result: { addresses: { 'kv-1': '10.77.0.20' } } }],
  preflight: [setUpReadyAccount, {}, { result: expect.arrayContaining(fine) as unknown }],
  policy: [edited(), { account: '111111111111' }, policy],
  pause: [withStatus(upgrading), { because }, { ...idle, state: { situation: 'paused' } }],
  resume: [upgrading, { because }, ran('upgrade')],
  abort: [upgrading, { because }, aborted],
  journal: [edited('apply'), {}, journaled],
  access: [edited(), { what: ['list'] }, { result: [] }],
  backup: [edited(), {}, { result: { serviceVersion: '1', imageId: 'ami-1' } }],
  restore: [edited('backup'), {}, { changes: { backup: { environment: 'prod' } } }],
  'renew-certificates': [edited(), {}, ran('upgrade')],
  sweep: [edited(), { dryRun: true }, { result: [] }],
  'test-create': [() => setUpThrowaway('1'), {}, { ...idle, state: { isRemoved: true } }],
  'test-upgrade': [
    () => setUpThrowaway('2'),
    {},
    { ...ran('upgrade'), state: { previous: ['create'], values: 100, isRemoved: true } },
  ],
  build: [setUpProject, {}, { changes: { images: [{ imageId: 'ami-00000001' }] }, state: built }],
};

const adoptedCases: Readonly<Record<string, Case>> = {
  plan: [adopted, newImage, { result: { hasChanges: true, document: { roll: { image: { id: 'ami-2' } } } } }],
  apply: [adoptedAndDefined, {}, ran('upgrade')],
  upgrade: [adopted, newImage, ran('upgrade')],
  rollback: [adoptedAndUpgraded, {}, ran('rollback')],
  finalize: [adoptedAndUpgraded, {}, { ...idle, state: '2' }],
  restart: [adopted, { reboot: true }, ran('restart')],
  switchover: [adopted, {}, switched],
  release: [adopted, {}, idle],
  'check-image': [adoptedWithVerdict, newImage, { state: { kind: 'safe' } }],
  status: [adopted, {}, healthy],
  connect: [adopted, program, failed],
  logs: [logging(adopted), {}, logged],
  ssh: [adopted, { words: ['kv-2', 'fail'] }, failed],
  policy: [adopted, {}, policy],
  pause: [withStatus(adoptedAndUpgrading), { because }, { ...idle, state: { situation: 'paused' } }],
  resume: [adoptedAndUpgrading, { because }, ran('upgrade')],
  abort: [adoptedAndUpgrading, { because }, aborted],
  journal: [adoptedAndUpgraded, {}, journaled],
  // An adopted cluster's image belongs to its owner.
  build: [adoptedProject, {}, { next: null, state: { built: [], pinned: [] } }],
};

const cases = { provisioned: provisionedCases, adopted: adoptedCases };

test.each(
  catalogue.flatMap((command) => command.clusters.map((kind) => [command.name, kind, command] as const)),
)('%s returns its result or its next step on a cluster that is %s', async (name, kind, command) => {
  const [setUp, request, expected] = cases[kind][name] ?? expect.unreachable('it has no case');
  const setup = await setUp();
  const ended = await execute(command, { writes: false, ...request, ...setup.request } as never, setup).catch(
    (error: unknown) => {
      if (!(error instanceof ClusterError && 'reasons' in expected)) throw error;
      return { reasons: error.reasons, exitCode: error.exitCode, next: error.next };
    },
  );
  expect({ ...ended, state: await setup.readState?.() }).toMatchObject(expected);
});

test.each(catalogue.filter(({ clusters }) => !clusters.includes('adopted')))(
  '$name is refused for an adopted cluster',
  async (command) => {
    const [, request] = provisionedCases[command.name] ?? [];
    await expect(execute(command, request as never, await adopted())).rejects.toMatchObject({
      reasons: ['not-supported'],
      next: null,
    });
  },
);

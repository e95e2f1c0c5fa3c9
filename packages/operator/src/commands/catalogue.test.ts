import { expect, test, vi } from 'vitest';
import { ClusterError } from './api.js';
import { catalogue } from './catalogue.js';
import { execute, type Caller } from './execute.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { callDefined, callAdopted, callRelease } from '../testing/simulated-callers.js';
import { runUntil } from '../testing/unfinished-operations.js';
import { stateKey } from '../testing/recorded-session.js';
import { finalizableCluster } from '../testing/finalizable-cluster.js';
import { resolved } from '../testing/definitions.js';
import { definedConsul } from '../testing/defined-consul.js';
import { openSession } from '../provisioned/session/open-session.js';
import * as throwaways from './rehearse/throwaway.js';

/** One command on one kind of cluster: its request, and the fields of its execution or its error. */
type Case = readonly [caller: () => Caller | Promise<Caller>, request: object, expected: object];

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

function missing() {
  const operator = new SimulatedOperator();
  operator.account.store.objects.delete(stateKey);
  return callDefined(operator);
}

/** The simulated cluster stands in for a new environment, whose removal would start Terraform. */
function throwaway() {
  vi.spyOn(throwaways, 'openThrowaway').mockImplementation(async (options) => {
    const opened = { session: await openSession(options), remove: () => Promise.resolve() };
    return opened as never;
  });
  return callRelease('1');
}

const declining = async () => ({ ...(await edited()()), confirm: () => Promise.resolve(false) });

async function createAdopted() {
  const world = await finalizableCluster();
  const { scenario, session } = world;
  const service = {
    ...(await session.account.services[0]?.load()),
    rules: () => scenario.rules,
    driver: () => scenario.hands().ports.driver,
  };
  const nodes = session.cluster.nodes.map((node) => ({ ...node, api: { scheme: 'http', port: 2379 } }));
  const services = [{ name: 'etcd', load: () => Promise.resolve(service) }];
  return {
    ...world,
    session: {
      ...session,
      account: { ...session.account, services },
      cluster: { ...session.cluster, nodes },
    },
  } as unknown as typeof world;
}

const adopted = async () => callAdopted(await createAdopted());

async function adoptedAndUpgraded() {
  const world = await createAdopted();
  await world.upgrade();
  return callAdopted(world);
}

async function adoptedAndDefined() {
  const definition = resolved('2', { image: { ...resolved().image, id: 'ami-2' } });
  const world = await createAdopted();
  return callAdopted(world, {
    ...definedConsul(definition, world.session.account.folder),
    adopted: 'kv',
    access: {},
  });
}

const ran = (intent: string) => ({ changes: { runs: [{ intent, end: { outcome: 'done' } }] } });
const idle = { changes: { runs: [] }, next: null };
const refused = (reason: string, command: string | null = null) => ({
  reasons: [reason],
  next: command && { command },
});
const because = 'a test';
const healthy = { result: { situation: 'created', nodes: Array(3).fill({ isHealthy: true }) } };
const journaled = { result: expect.arrayContaining([expect.objectContaining({ seq: 0 })]) as unknown };
const policy = { result: { Version: '2012-10-17' } };
const switched = { result: { previousLeader: 'kv-3', leader: 'kv-1' } };

// The simulator has no machines, so the commands that need a shell or a trial machine end at their first check.
const provisionedCases: Readonly<Record<string, Case>> = {
  plan: [edited(), {}, { result: { hasChanges: true, basis: { image: 'ami-2' } } }],
  apply: [edited(), {}, ran('upgrade')],
  create: [() => callRelease('1'), {}, { result: { cluster: { release: 'infra-v1' }, took: null } }],
  upgrade: [() => callRelease('2'), {}, ran('upgrade')],
  rollback: [edited('apply'), {}, ran('rollback')],
  finalize: [edited('apply'), {}, idle],
  repair: [edited(), {}, idle],
  replace: [edited(), { nodes: ['kv-2'] }, ran('heal')],
  switchover: [edited(), {}, switched],
  destroy: [declining, {}, refused('declined')],
  status: [edited(), {}, healthy],
  connect: [missing, {}, refused('no-cluster', 'apply')],
  logs: [missing, {}, refused('no-cluster', 'apply')],
  ssh: [edited(), { words: ['kv-9'] }, refused('invalid-input')],
  outputs: [edited(), {}, { result: { addresses: { 'kv-1': '10.77.0.20' } } }],
  preflight: [edited(), {}, { result: [{ subject: 'credentials', state: 'refused' }] }],
  policy: [edited(), { account: '111111111111' }, policy],
  pause: [upgrading, { because }, idle],
  resume: [upgrading, { because }, ran('upgrade')],
  abort: [upgrading, { because }, { reasons: ['aborted'], exitCode: 3 }],
  journal: [edited('apply'), {}, journaled],
  access: [edited(), { what: ['list'] }, { result: [] }],
  backup: [edited(), {}, { result: { serviceVersion: '1', imageId: 'ami-1' } }],
  restore: [edited('backup'), {}, { changes: { backup: { environment: 'prod' } } }],
  'renew-certificates': [edited(), {}, ran('upgrade')],
  sweep: [edited(), { dryRun: true }, { result: [] }],
  'test-create': [throwaway, {}, idle],
  'test-upgrade': [() => callRelease('1'), {}, refused('first-release')],
  build: [edited(), {}, refused('invalid-definition')],
};

const adoptedCases: Readonly<Record<string, Case>> = {
  plan: [adopted, { image: 'ami-2' }, refused('image-not-found')],
  apply: [adoptedAndDefined, {}, refused('image-not-found')],
  upgrade: [adopted, { image: 'ami-2' }, refused('image-not-found')],
  rollback: [adopted, {}, refused('nothing-to-roll-back')],
  finalize: [adoptedAndUpgraded, {}, idle],
  switchover: [adopted, {}, switched],
  release: [adopted, {}, idle],
  'check-image': [adopted, { image: 'ami-2' }, refused('image-not-found')],
  status: [adopted, {}, healthy],
  connect: [adopted, { run: () => Promise.resolve(7) }, { result: 7 }],
  logs: [adopted, { node: 'kv-9' }, refused('invalid-input')],
  ssh: [adopted, { words: ['kv-9'] }, refused('invalid-input')],
  policy: [adopted, {}, policy],
  pause: [adopted, { because }, refused('no-run', 'status')],
  resume: [adopted, { because }, refused('no-run', 'status')],
  abort: [adopted, { because }, refused('no-run', 'status')],
  journal: [adoptedAndUpgraded, {}, journaled],
  build: [adoptedAndDefined, {}, refused('invalid-definition')],
};

const cases = { provisioned: provisionedCases, adopted: adoptedCases };

test.each(
  catalogue.flatMap((command) => command.clusters.map((kind) => [command.name, kind, command] as const)),
)('%s returns its result or its next step on a cluster that is %s', async (name, kind, command) => {
  const [createCaller, request, expected] = cases[kind][name] ?? expect.unreachable('it has no case');
  const ended = await execute(command, { writes: false, ...request } as never, await createCaller()).catch(
    (error: unknown) => {
      if (!(error instanceof ClusterError) || error.reasons.includes('unexpected-error')) throw error;
      return { reasons: error.reasons, exitCode: error.exitCode, next: error.next };
    },
  );
  expect(ended).toMatchObject(expected);
});

test.each(catalogue.filter(({ clusters }) => !clusters.includes('adopted')))(
  '$name is refused for an adopted cluster',
  async (command) => {
    const [, request] = provisionedCases[command.name] ?? [];
    await expect(execute(command, request as never, await adopted())).rejects.toMatchObject(
      refused('not-supported'),
    );
  },
);

import type { ServiceTraits } from '@moult/rolling-upgrade';
import type { Scenario } from '@moult/rolling-upgrade/simulator';
import type { ServiceDefinition } from '@moult/service';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import * as connections from '../../adopted/open-adopted.js';
import { finalizableCluster } from '../../testing/finalizable-cluster.js';
import { adoptable } from '../../testing/adopted-account.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { toExitCode } from '../../testing/to-exit-code.js';
import { runUntil } from '../../testing/unfinished-operations.js';
import type { SwitchoverRequest } from '../../rollout/switchover/switch-over.js';
import { runCommand } from '../../testing/run-commands.js';
import { switchoverCommand } from './index.js';

/** A simulated cluster, and its command. */
interface Subject {
  readonly scenario: Scenario;
  readonly run: (request: SwitchoverRequest) => Promise<number>;
  /** Leaves an upgrade unfinished. */
  readonly interruptUpgrade: () => Promise<unknown>;
}

type Leadership = ServiceTraits['leadership'];

function simulateService(
  base: ServiceDefinition,
  scenario: Scenario,
  leadership: Leadership,
): ServiceDefinition {
  const rules = { ...scenario.rules, traits: { ...scenario.rules.traits, leadership } };
  return { ...base, rules: () => rules, driver: () => scenario.hands().ports.driver };
}

function openProvisioned(leadership: Leadership): Promise<Subject> {
  const operator = new SimulatedOperator();
  const { scenario, account } = operator;
  const service = simulateService(operator.service.definition, scenario, leadership);
  const session = { ...account.session, release: { ...account.session.release, service } };
  return Promise.resolve({
    scenario,
    run: (request) => {
      account.hands = scenario.hands();
      return toExitCode(session, runCommand(switchoverCommand, session, request, request.confirm));
    },
    interruptUpgrade: () => {
      operator.edit({ version: '2' });
      return runUntil(operator, 'apply', 'retire-old');
    },
  });
}

async function openAdopted(leadership: Leadership): Promise<Subject> {
  const adopted = await finalizableCluster();
  const { scenario, session } = adopted;
  const service = simulateService(adoptable.etcd, scenario, leadership);
  const account = { ...session.account, services: [{ name: 'etcd', load: () => Promise.resolve(service) }] };
  const opened = { ...session.opened, [Symbol.asyncDispose]: () => Promise.resolve() };
  const spy = vi.spyOn(connections, 'openAdopted').mockResolvedValue(opened);
  onTestFinished(() => spy.mockRestore());
  const kill = (): never => {
    throw new Error('killed');
  };
  return {
    scenario,
    run: (request) =>
      toExitCode(
        account,
        runCommand(switchoverCommand, { account, cluster: session.cluster }, request, request.confirm),
      ),
    interruptUpgrade: () => expect(adopted.upgrade(kill)).rejects.toThrow('killed'),
  };
}

const createRequest = (node?: string): SwitchoverRequest => ({
  node,
  confirm: () => Promise.resolve(true),
});

describe.each([
  ['a provisioned cluster', openProvisioned],
  ['an adopted cluster', openAdopted],
])('%s', (_, open) => {
  test('gets each node as its leader', async () => {
    const { scenario, run } = await open('transfer');
    for (const node of ['kv-2', 'kv-3', 'kv-1']) {
      expect(await run(createRequest(node))).toBe(0);
      expect(scenario.world.service.leader).toBe(node);
    }
    expect(scenario.world.sampler.violations).toEqual([]);
  });

  test.each([
    ['transfer', 'kv-9', 1, 'invalid-input'],
    ['election', undefined, 4, 'not-supported'],
    ['none', undefined, 4, 'not-supported'],
  ] as const)(
    'keeps its leader with the leadership %s and the node %s',
    async (leadership, node, exitCode, reason) => {
      const { scenario, run } = await open(leadership);
      const { leader } = scenario.world.service;
      await expect(run(createRequest(node))).rejects.toMatchObject({ exitCode, reasons: [reason] });
      expect(scenario.world.service.leader).toBe(leader);
    },
  );

  test('refuses a switchover during an unfinished run, also one that begins during the prompt', async () => {
    const { run, interruptUpgrade } = await open('transfer');
    const confirm = vi.fn(() => interruptUpgrade().then(() => true));
    const refusal = { exitCode: 4, reasons: ['under-way'] };
    await expect(run({ ...createRequest(), confirm })).rejects.toMatchObject(refusal);
    await expect(run({ ...createRequest(), confirm })).rejects.toMatchObject(refusal);
    expect(confirm).toHaveBeenCalledOnce();
  });
});

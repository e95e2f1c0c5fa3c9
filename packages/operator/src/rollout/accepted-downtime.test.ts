import { nothingYet } from '@moult/rolling-upgrade/internal';
import { Scenario, simRules } from '@moult/rolling-upgrade/simulator';
import { expect, test, vi } from 'vitest';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { createUpgradedCluster } from '../testing/unfinished-operations.js';
import type { RolloutRequest, Target } from './managed-cluster.js';
import { planRollout } from './plan-rollout.js';

const twoIndexes = { downtime: ['logs', 'Traces'].map((name) => ({ name, because: 'it has no replica' })) };

/** Plans for a cluster on version 1, whose node kv-2 adds `reported` to its status: by default, the only copy of two indexes. */
async function plan(version: string, request: object = {}, reported: object = twoIndexes) {
  const scenario = new Scenario({ nodes: 3, seed: 1 });
  scenario.world.time.pass(10_000);
  const observation = await scenario.observe();
  Object.assign(observation.service.members[1]?.answer ?? {}, reported);
  const rules = { ...simRules(), wayBack: () => ({ kind: 'allowed' as const }) };
  const target = {
    observe: () => Promise.resolve({ release: scenario.release(version), rules, observation }),
    checkPlan: () => Promise.resolve(),
    status: { command: 'status', args: [], text: 'moult status' },
    deployment: {},
  };
  const last = { progress: nothingYet };
  return planRollout(target as unknown as Target, { intent: 'upgrade', last, ...request } as RolloutRequest);
}

const refusal = {
  exitCode: 4,
  reasons: ['downtime-not-accepted'],
  message: expect.stringContaining('--accept-downtime Traces,logs ') as unknown,
};

test('a plan is refused until all data without a spare copy is accepted, and then records the names', async () => {
  await expect(plan('2')).rejects.toMatchObject(refusal);
  await expect(plan('2', { acceptedDowntime: ['logs'] })).rejects.toMatchObject(refusal);
  expect(await plan('2', { acceptedDowntime: ['logs', 'Traces'] })).toMatchObject({
    plan: { acceptedDowntime: ['Traces', 'logs'], cautions: ['Downtime is accepted for Traces, logs.'] },
  });
});

test('only the nodes that are stopped count, which for a rotation are all', async () => {
  const replace = (node: string) => plan('1', { intent: 'heal', only: { nodes: [node], rebuild: false } });
  expect(await replace('kv-1')).toMatchObject({ kind: 'planned' });
  await expect(replace('kv-2')).rejects.toMatchObject(refusal);
  expect(await plan('1')).toMatchObject({ kind: 'nothing-to-do' });
  await expect(plan('1', { replacesLater: true })).rejects.toMatchObject(refusal);
});

test('only a rollback inherits the names of the last run', async () => {
  const last = { progress: { ...nothingYet, plan: { acceptedDowntime: ['logs', 'Traces'] } } };
  expect(await plan('2', { intent: 'rollback', last })).toMatchObject({
    plan: { acceptedDowntime: ['Traces', 'logs'] },
  });
  await expect(plan('2', { last })).rejects.toMatchObject(refusal);
});

test('a plan is refused if the downtime of a node is unknown, but not a rollback or the repair of a member', async () => {
  const unknown = { whyDowntimeUnknown: 'access was denied' };
  await expect(plan('2', {}, unknown)).rejects.toMatchObject({
    exitCode: 4,
    reasons: ['downtime-unknown'],
    next: 'moult status',
    message: expect.stringContaining('kv-2: access was denied') as unknown,
  });
  expect(await plan('1', {}, unknown)).toMatchObject({ kind: 'nothing-to-do' });
  expect(await plan('2', { intent: 'rollback' }, unknown)).toMatchObject({ kind: 'planned' });
  expect(await plan('2', {}, { ...unknown, healthy: false })).toMatchObject({ kind: 'planned' });
});

function addDowntime(operator: SimulatedOperator): SimulatedOperator {
  const { service } = operator.scenario.world;
  const observe = service.look.bind(service);
  const downtime = [{ name: 'logs', because: 'it has no replica' }];
  vi.spyOn(service, 'look').mockImplementation((nodes) => {
    const seen = observe(nodes);
    for (const { answer } of seen.members) Object.assign(answer, { downtime });
    return seen;
  });
  return operator;
}

test.each(['apply', 'rollback', 'replace kv-1', 'renew-certificates --renew'])(
  '%s of a created cluster changes nothing until the downtime is accepted',
  async (line) => {
    const operator = addDowntime(
      line === 'rollback' ? await createUpgradedCluster() : new SimulatedOperator(),
    );
    if (line === 'apply') operator.edit({ version: '2' });
    const readState = () => [
      [...operator.scenario.world.effects],
      [...operator.account.store.objects].filter(([key]) => !key.endsWith('lease.json')),
    ];
    const before = readState();
    expect(await operator.run(line)).toMatchObject({ exitCode: 4, reasons: ['downtime-not-accepted'] });
    expect(readState()).toEqual(before);
    expect(await operator.run(`${line} --accept-downtime=logs`)).toMatchObject({ exitCode: 0 });
  },
);

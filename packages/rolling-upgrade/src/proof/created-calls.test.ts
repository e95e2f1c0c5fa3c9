import { describe, expect, test } from 'vitest';
import { done } from '../perform/outcome.js';
import type { Selection } from '../plan/repair.js';
import { aftermath, ringRules, simRules } from '../simulator/index.js';
import { atStep } from '../test-support/at-step.js';
import { createCluster, type DescribedCluster, original } from '../test-support/described-cluster.js';
import { selectStride } from '../test-support/sweeps.js';

const kinds = [
  { strategy: 'swap', kind: 'with a leader', rules: simRules },
  { strategy: 'swap', kind: 'without a leader', rules: ringRules },
  { strategy: 'replace', kind: 'with a leader', rules: simRules },
  { strategy: 'replace', kind: 'without a leader', rules: ringRules },
] as const;

const aroundStop = ['save allocation', 'send allocation', 'send drain', 'undo drain', 'undo allocation'];

function listCalls({ log }: DescribedCluster, node: string): readonly string[] {
  return log.filter((one) => one.endsWith(node)).map((one) => one.replace(` ${node}`, ''));
}

function terminate({ world }: DescribedCluster, node: string): void {
  for (const { id, node: owner, state } of world.cloud.machines.values())
    if (owner === node && state === 'running') world.cloud.terminate({ kind: 'terminate', instance: id });
}

async function repair({ scenario }: DescribedCluster, only?: Selection) {
  const planned = await scenario.plan('heal', scenario.release('1'), only);
  return planned.kind === 'planned' ? scenario.runOnce(planned.plan) : planned;
}

describe.each(kinds)('under $strategy, a described service $kind', ({ strategy, rules }) => {
  const create = (): DescribedCluster => createCluster(3, rules(), { strategy });

  test('gets its calls in an upgrade and in its rollback', async () => {
    const cluster = create();
    const { scenario, world } = cluster;
    for (const [intent, version] of [
      ['upgrade', '2'],
      ['rollback', '1'],
    ] as const) {
      cluster.log.length = 0;
      const plan = await scenario.mustPlan(intent, version);
      expect(await scenario.runOnce(plan)).toMatchObject({ outcome: 'done' });
      for (const { name } of world.nodes)
        expect(listCalls(cluster, name)).toEqual([...aroundStop, 'send warm', 'send balance']);
      expect([cluster.state(), aftermath(world, plan)]).toEqual([original, []]);
    }
  });

  test('is created without checks, and gets only the lasting calls from before a run, once it is up', async () => {
    const cluster = createCluster(3, rules(), { strategy, running: 'nothing' });
    const { scenario } = cluster;
    Object.assign(scenario.rules.traits, {
      calls: [...(scenario.rules.traits.calls ?? []), { name: 'topic', point: 'before-run', timeoutMs: 1 }],
    });
    cluster.report = () => ({ stopBlockers: ['it has the only copy'] });
    expect(await scenario.runOnce(await scenario.mustPlan('create', '1'))).toMatchObject({ outcome: 'done' });
    expect(cluster.log).toEqual(['send topic']);
  });

  test('is repaired after it has lost an instance, with no call before the stop', async () => {
    const cluster = create();
    terminate(cluster, 'kv-2');
    expect(await repair(cluster)).toMatchObject({ outcome: 'done' });
    expect([listCalls(cluster, 'kv-2'), cluster.state()]).toEqual([['send warm', 'send balance'], original]);
  });

  test('is repaired after it has lost its majority, with the calls of one member after the other', async () => {
    const cluster = create();
    terminate(cluster, 'kv-1');
    terminate(cluster, 'kv-2');
    cluster.answer = (request) =>
      request === 'send warm kv-1' && cluster.log.length < 4
        ? { kind: 'again', because: 'running' }
        : undefined;
    expect(await repair(cluster)).toMatchObject({ outcome: 'done' });
    expect(cluster.log).toEqual([
      ...Array<string>(4).fill('send warm kv-1'),
      'send warm kv-2',
      'send balance kv-1',
      'send balance kv-2',
    ]);
  });

  test('rebuilds a member that is down', async () => {
    const cluster = create();
    terminate(cluster, 'kv-2');
    expect(await repair(cluster, { nodes: ['kv-2'], rebuild: true })).toMatchObject({ outcome: 'done' });
    expect(cluster.world.effects.get('rebuild-member')).toBe(1);
  });

  test('rebuilds a running member only once it is safe to stop, and with its calls', async () => {
    const cluster = create();
    const { scenario, world } = cluster;
    cluster.report = () => ({ stopBlockers: ['it has the only copy'] });
    expect(await repair(cluster, { nodes: ['kv-2'], rebuild: true })).toMatchObject({
      halt: { step: 'before-stop' },
    });
    expect(world.service.isUp('kv-2')).toBe(true);
    cluster.report = () => ({});
    await scenario.ask('resume', 'test');
    expect(await scenario.runOnce(null)).toMatchObject({ outcome: 'done' });
    expect(listCalls(cluster, 'kv-2')).toEqual([...aroundStop, 'send warm', 'send balance']);
  });

  test('gets another instance if the new one is lost, and is not drained again', async () => {
    const cluster = create();
    cluster.answer = (request) => {
      if (request !== 'send warm kv-1' || cluster.log.indexOf(request) < cluster.log.length - 1)
        return undefined;
      cluster.world.cloud.terminate({ kind: 'terminate', instance: findServing(cluster, 'kv-1') });
      return done();
    };
    expect(await cluster.upgrade()).toMatchObject({ outcome: 'done' });
    expect(listCalls(cluster, 'kv-1').filter((one) => one === 'send drain')).toHaveLength(1);
    expect(cluster.state()).toEqual(original);
  });

  test('halts if another member comes back in a node’s place', async () => {
    const cluster = create();
    cluster.report = (node) => (cluster.log.includes(`send drain ${node}`) ? { member: 'other' } : {});
    expect(JSON.stringify(await cluster.upgrade())).toContain('its member ID changed');
  });

  // Safety rule: whatever interrupts a run, the service ends with the settings that it had.
  test.each(['resumed', 'aborted'])('has its settings back if a killed run is %s', async (then) => {
    let killedWithChanges = 0;
    for (let touch = 3; touch < 400; touch += selectStride(7)) {
      const cluster = create();
      const { scenario, world } = cluster;
      const plan = await scenario.mustPlan('upgrade', '2');
      await scenario.runOnce(plan, scenario.hands({ killAt: { touch, when: 'after' } }));
      if (cluster.settings.get('allocation') === 'changed') killedWithChanges += 1;
      world.time.pass(plan.settings.leaseMs);
      const end = await (then === 'aborted' ? cluster.abort() : scenario.runOnce(null));
      expect({ touch, end: end.kind, ...cluster.state() }).toEqual({ touch, end: 'finished', ...original });
    }
    expect(killedWithChanges).toBeGreaterThan(0);
  });
});

function findServing({ world }: DescribedCluster, node: string): string {
  const machines = [...world.cloud.machines.values()];
  return machines.find((one) => one.node === node && one.service === 'running')?.id ?? '';
}

test('without a leader, an unreachable instance is replaced once all others report its member as down', async () => {
  const cluster = createCluster(3, ringRules(), { strategy: 'swap' });
  cluster.world.lose('kv-2');
  expect(await repair(cluster)).toMatchObject({ outcome: 'done' });
});

test('with a leader, an unreachable member that may still serve is not stopped unchecked', async () => {
  const cluster = createCluster(3, simRules(), { strategy: 'swap' });
  cluster.world.lose('kv-2');
  expect(await repair(cluster)).toMatchObject({ halt: { step: 'before-stop' } });
  expect(cluster.world.effects.has('stop-instance')).toBe(false);
});

// Safety rule: the check holds in the very observation that precedes the stop.
test.each(['swap', 'replace'] as const)(
  'under %s, a blocker after the calls prevents the stop',
  async (strategy) => {
    const at = await atStep('take-down', { strategy });
    const decide = (stopBlockers: readonly string[]): string =>
      at.decide((seen, plan) => {
        plan.service.checksStop = true;
        Object.assign(at.progress.subjects['kv-1']?.steps ?? {}, { 'before-stop': { kind: 'passed' } });
        for (const { answer } of seen.service.members) Object.assign(answer, { stopBlockers });
      }).kind;
    expect([decide([]), decide(['it has the only copy'])]).toEqual(['act', 'wait']);
  },
);

// Safety rule: data becomes unavailable only if the plan accepts it by name.
test.each([
  [['logs', 'traces'], { outcome: 'done' }],
  [
    ['logs'],
    { halt: { subject: 'kv-2', evidence: [{ says: expect.stringContaining(': traces (') as unknown }] } },
  ],
])('with the downtime of %j accepted, a killed and resumed run ends with %j', async (accepted, end) => {
  const cluster = createCluster(3, ringRules(), { strategy: 'swap' });
  const { scenario } = cluster;
  const downtime = ['logs', 'traces'].map((name) => ({ name, because: 'it has no replica' }));
  cluster.report = (node) => (node === 'kv-2' ? { downtime } : {});
  const planned = await scenario.plan('upgrade', scenario.release('2'), undefined, accepted);
  if (planned.kind !== 'planned') throw new Error('there is no plan');
  const killed = scenario.hands({ killAt: { touch: 20, when: 'after' } });
  expect(await scenario.runOnce(planned.plan, killed)).toEqual({ kind: 'killed' });
  scenario.world.time.pass(planned.plan.settings.leaseMs);
  expect(await scenario.runOnce(null)).toMatchObject(end);
});

test('a marker that cannot be read halts an upgrade before the first stop', async () => {
  const cluster = createCluster(3, ringRules(), { strategy: 'swap' });
  cluster.report = () => ({ sentinel: 'unread' });
  expect(await cluster.upgrade()).toMatchObject({ halt: { step: 'save-snapshot' } });
  expect(cluster.world.effects.has('stop-service')).toBe(false);
});

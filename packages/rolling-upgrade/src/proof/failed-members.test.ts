import { expect, test } from 'vitest';
import { selectBlockingNodes } from '../decide/failed-members.js';
import { findFailure } from '../model/failures.js';
import type { ProblemKind } from '../model/problem.js';
import { breakNode } from '../simulator/breakage.js';
import { Scenario } from '../simulator/scenario.js';
import { atStep } from '../test-support/at-step.js';
import { createCluster } from '../test-support/described-cluster.js';
import { whenStarted } from '../test-support/resized.js';

test.each([
  { strategy: 'swap', proving: 'kv-1', victim: 'kv-3' },
  { strategy: 'swap', proving: 'kv-1', victim: 'kv-2' },
  { strategy: 'swap', proving: 'kv-3', victim: 'kv-1' },
  { strategy: 'replace', proving: 'kv-2', victim: 'kv-1' },
  { strategy: 'replace-root-volume', proving: 'kv-2', victim: 'kv-1' },
] as const)(
  'a run that waits for a terminated node halts at once, and advises an abort: %j',
  async ({ strategy, proving, victim }) => {
    const scenario = new Scenario({ seed: 1, nodes: 3, strategy });
    const { cloud, time } = scenario.world;
    const plan = await scenario.mustPlan('upgrade', '2');
    let lostAt = 0;
    const end = await scenario.runOnce(plan, scenario.hands(), (event) => {
      const fact = event.kind === 'recorded' ? event.entry.fact : null;
      if (fact?.kind !== 'step-started' || fact.step !== 'prove' || fact.subject !== proving) return;
      const machine = [...cloud.machines.values()].find(
        ({ node, state }) => node === victim && state === 'running',
      );
      if (machine !== undefined) cloud.end(machine);
      lostAt = time.now;
    });
    expect(end).toMatchObject({
      halt: { because: `the instance of ${victim} was terminated`, next: [{ command: 'abort' }] },
    });
    expect(time.now - lostAt).toBeLessThan(30_000);
    await scenario.ask('abort', 'as advised');
    expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted' });
    expect(time.now - lostAt).toBeLessThan(120_000);
  },
);

/** Runs an upgrade in which kv-3 becomes silent with this problem while kv-1 is checked. `cureMs` is when it recovers. */
async function runWithProblem(kind: ProblemKind, { cureMs = Infinity, hasProgress = false } = {}) {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const { time } = scenario.world;
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const look = hands.ports.driver.look.bind(hands.ports.driver);
  let failedAt = Infinity;
  hands.ports.driver.look = async (...asked) => {
    const seen = await look(...asked);
    if (time.now < failedAt || time.now > failedAt + cureMs) return seen;
    const problems = [{ kind, message: 'it says so' }];
    const members = seen.members.map((one) =>
      one.node === 'kv-3' ? { ...one, answer: { ...one.answer, healthy: false, problems } } : one,
    );
    const work = [{ node: 'kv-3', task: 'recovery', done: hasProgress ? time.now : 0, says: 'recovering' }];
    return { ...seen, members, work };
  };
  const end = await scenario.runOnce(
    plan,
    hands,
    whenStarted('prove', () => (failedAt = time.now)),
  );
  return { scenario, hands, end, tookMs: time.now - failedAt };
}

test.each(['bad-setting', 'crashing', 'damaged-data', 'stale-data', 'stopped', 'wrong-version'] as const)(
  'a run halts within 30 s at a member with the problem %s, and names it first',
  async (kind) => {
    const { end, tookMs } = await runWithProblem(kind);
    expect(end).toMatchObject({ halt: { because: 'kv-3: it says so', next: [{ command: 'abort' }] } });
    expect(tookMs).toBeLessThan(30_000);
  },
);

test.each([
  ['a short failure', 'stopped', { cureMs: 15_000 }],
  ['a recovery that makes progress', 'stale-data', { cureMs: 120_000, hasProgress: true }],
  ['a member that does not answer', 'unreachable', { cureMs: 120_000 }],
  ['a member that is starting', 'catching-up', { cureMs: 120_000 }],
] as const)('a run outwaits %s', async (_, kind, course) => {
  expect((await runWithProblem(kind, course)).end).toMatchObject({ kind: 'finished', outcome: 'done' });
});

test('a missing listing, a stall and a full volume are no failure', async () => {
  const { cloud, service } = await new Scenario({ seed: 1, nodes: 3 }).observe();
  const find = (instances: typeof cloud.instances, ...kinds: ProblemKind[]) => {
    const answer = {
      kind: 'silent',
      because: 'timeout',
      problems: kinds.map((kind) => ({ kind, message: '' })),
    } as const;
    const members = [{ node: 'kv-1', at: 0, answer }];
    return findFailure({ cloud: { ...cloud, instances }, service: { ...service, members } }, 'kv-1')?.kind;
  };
  expect(find([])).toBeUndefined();
  expect(find(cloud.instances, 'crashing')).toBe('crashing');
  expect(find(cloud.instances, 'volume-stalled', 'crashing')).toBeUndefined();
  expect(find(cloud.instances, 'disk-full', 'crashing')).toBeUndefined();
});

test('one abort ends a paused run beside a terminated member, and passes no health check', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const { time } = scenario.world;
  const hands = scenario.hands();
  const plan = await scenario.mustPlan('upgrade', '2');
  await scenario.runOnce(
    plan,
    hands,
    whenStarted('attach-volume', () => (hands.wish = 'now')),
  );
  await scenario.ask('pause', 'lunch');
  breakNode(scenario, 'kv-3', 'terminated');
  const began = time.now;
  await scenario.ask('abort', 'as advised');
  expect(await scenario.runOnce(null)).toEqual({ kind: 'finished', outcome: 'aborted', left: ['kv-1'] });
  expect(time.now - began).toBeLessThan(30_000);
  expect(scenario.world.service.isUp('kv-1')).toBe(true);
  const facts = (await scenario.world.journal.read(0)).map(({ fact }) => fact);
  expect(facts).not.toContainEqual(expect.objectContaining({ kind: 'step-passed', step: 'prove' }));
});

test('a call that needs the quorum is not repeated once most instances are terminated', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  for (const node of ['kv-2', 'kv-3']) breakNode(scenario, node, 'terminated');
  const began = scenario.world.time.now;
  expect(await scenario.runOnce(plan)).toMatchObject({
    halt: { step: 'set-guard', safe: ['The run has stopped no node. Not healthy: kv-1, kv-2, kv-3.'] },
  });
  expect(scenario.world.time.now - began).toBeLessThan(30_000);
});

/** A cluster on version 2 whose last node still has its old instance. */
async function leaveSpare() {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const hands = scenario.hands();
  const terminate = hands.ports.machines.terminate.bind(hands.ports.machines);
  hands.ports.machines.terminate = (effect, call) =>
    effect.instance === 'i-003'
      ? Promise.resolve({ kind: 'refused', because: 'denied' })
      : terminate(effect, call);
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands);
  await scenario.ask('abort', 'later');
  await scenario.runOnce(null);
  return { scenario, plan: await scenario.mustPlan('upgrade', '2') };
}

test('a spare instance is terminated, and its node is not replaced again', async () => {
  const { scenario, plan } = await leaveSpare();
  expect(plan).toMatchObject({ moves: [], spares: ['i-003'] });
  expect(await scenario.runOnce(plan)).toMatchObject({ outcome: 'done' });
  expect(await scenario.plan('upgrade', scenario.release('2'))).toMatchObject({ kind: 'nothing-to-do' });
});

test('an instance that has got the volume since the plan is no spare', async () => {
  const { scenario, plan } = await leaveSpare();
  const { cloud, time } = scenario.world;
  const disk = cloud.disks.get('vol-3');
  if (disk !== undefined) cloud.addDisk({ ...disk, attachment: { kind: 'attached', instance: 'i-003' } });
  time.pass(5_000);
  await scenario.runOnce(plan);
  expect(cloud.machines.get('i-003')?.state).toBe('running');
});

test.each([
  ['is stopped', { service: 'stopped' }, 'kv-3: the service is not running'],
  ['keeps crashing', { isCrashing: true }, 'kv-3: the service keeps failing: no configuration file'],
])('a run on an adopted cluster halts at a peer whose service %s', async (_, fault, because) => {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume' });
  const strike = () => Object.assign(scenario.world.cloud.machines.get('i-003') ?? {}, fault);
  const plan = await scenario.mustPlan('upgrade', '2');
  expect(await scenario.runOnce(plan, scenario.hands(), whenStarted('prove', strike))).toMatchObject({
    halt: { because },
  });
});

test('a resumed run gives a repaired member a minute to recover', async () => {
  const { scenario, hands } = await runWithProblem('crashing', { cureMs: 70_000 });
  await scenario.ask('resume', 'repaired');
  expect(await scenario.runOnce(null, hands)).toMatchObject({ outcome: 'done' });
});

test('a halt at a new member that crashes omits the gates that only repeat its silence', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const crash = () => scenario.world.cloud.crashingImages.add('ami-2');
  const end = await scenario.runOnce(plan, scenario.hands(), whenStarted('prove', crash));
  const gates = end.kind === 'halted' ? end.halt.evidence.map(({ on }) => on) : [];
  expect(gates).toContain('service-runs');
  expect(gates).not.toContain('version-right');
});

test('a call after a start is not repeated once its instance is stopped', async () => {
  const cluster = createCluster();
  const { cloud, time } = cluster.world;
  let stoppedAt = 0;
  cluster.answer = (request) => {
    if (request !== 'send warm kv-1') return undefined;
    const machine = [...cloud.machines.values()].findLast(({ node }) => node === 'kv-1');
    if (stoppedAt === 0) cloud.stop({ kind: 'stop-instance', instance: machine?.id ?? '' });
    stoppedAt ||= time.now;
    return { kind: 'again', because: 'connection refused' };
  };
  expect(await cluster.upgrade()).toMatchObject({
    halt: { step: 'after-start', because: 'the instance of kv-1 is stopped' },
  });
  expect(time.now - stoppedAt).toBeLessThan(30_000);
});

test('a node that its peers still report as stale blocks a resume, unless the run is rebuilding it', async () => {
  const { plan, progress } = await atStep('prove');
  const rebuilding = { ...plan, moves: plan.moves.map((move) => ({ ...move, rebuild: true as const })) };
  expect(selectBlockingNodes({ plan, progress }, ['kv-1'], [])).toEqual(['kv-1']);
  expect(selectBlockingNodes({ plan: rebuilding, progress }, ['kv-1'], [])).toEqual([]);
});

test('a member that was started again before its root volume is replaced is stopped and snapshotted again', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume' });
  const { world } = scenario;
  const [plan, hands] = [await scenario.mustPlan('upgrade', '2'), scenario.hands()];
  await scenario.runOnce(
    plan,
    hands,
    whenStarted('replace-root', () => (hands.wish = 'now')),
  );
  for (const machine of world.cloud.machines.values()) if (machine.node === 'kv-1') world.boot(machine);
  expect(await scenario.runOnce(null)).toMatchObject({ outcome: 'done' });
  expect(world.cloud.snapshots.filter(({ volume }) => volume === 'vol-1')).toHaveLength(2);
  expect(world.effects.get('snapshot-root')).toBe(4);
});

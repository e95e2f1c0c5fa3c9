import { expect, test } from 'vitest';
import { defaultSettings } from '../model/settings.js';
import { listGroupProblems } from '../simulator/aftermath.js';
import type { Faults } from '../simulator/faults.js';
import type { World } from '../simulator/world.js';
import { atStep, silence } from '../test-support/at-step.js';
import { CheckedCluster, fail } from '../test-support/checked.js';
import { Grouped, once } from '../test-support/grouped.js';
import { requireHalt } from '../test-support/restarting.js';
import { selectStride } from '../test-support/sweeps.js';

const aborted = { kind: 'finished', outcome: 'aborted', left: [] };
const deadlinesMs = { ...defaultSettings.deadlinesMs, 'identify-successor': 30_000, prove: 30_000 };

const templates = {
  'never starts its server': ({ cloud }: World) => cloud.crashingImages.add('ami-2'),
  'votes, but is never healthy': ({ service }: World) => service.sickImages.add('ami-2'),
  'votes, but accepts no login': ({ successors }: World) => successors.lockedImages.add('ami-2'),
};

/** A run that has halted at the first successor. Dead peers stay, so that only the abort can remove them. */
async function haltAtBrokenTemplate(arrange: (world: World) => unknown, hookMs = 0) {
  const cluster = new Grouped({ settings: { deadlinesMs } });
  const { world } = cluster;
  arrange(world);
  world.group.hookMs = hookMs;
  world.service.guard = { cleanup: 'false' };
  const plan = await cluster.planUpgrade();
  return { cluster, plan, halt: requireHalt(await cluster.runOnce(plan)) };
}

test.each(Object.entries(templates))(
  'an abort keeps all old members if the successor %s',
  async (_, arrange) => {
    const { cluster, halt } = await haltAtBrokenTemplate(arrange);
    expect(halt.next.map(({ command }) => command).toSorted()).toEqual(['abort', 'resume']);
    expect(await cluster.abort()).toEqual(aborted);
    expect(cluster.listProblemsAfterAbort()).toEqual([]);
  },
);

test('the launch hook of an instance that leaves standby is completed', async () => {
  const { cluster } = await haltAtBrokenTemplate(templates['votes, but is never healthy'], 5_000);
  expect(await cluster.abort()).toEqual(aborted);
  expect(cluster.world.effects.get('complete-hooks')).toBe(1);
  expect(cluster.listProblemsAfterAbort()).toEqual([]);
});

test(
  'an abort survives a kill at every point, a terraform apply at any time, and lost answers',
  { timeout: 240_000 },
  async () => {
    const prepare = async () => {
      const halted = await haltAtBrokenTemplate(templates['votes, but is never healthy'], 1_000);
      await halted.cluster.ask('abort', 'broken');
      return halted;
    };
    const expectKept = async (
      { cluster, plan }: Awaited<ReturnType<typeof prepare>>,
      faults: Faults[],
      what: unknown,
    ) => {
      const end = await cluster.runToEnd(plan, faults);
      expect({ what, end, wrong: cluster.listProblemsAfterAbort() }).toEqual({
        what,
        end: aborted,
        wrong: [],
      });
    };
    const quiet = await prepare();
    const hands = quiet.cluster.hands();
    const startedAt = quiet.cluster.world.time.now;
    await quiet.cluster.runOnce(null, hands);
    const tookMs = quiet.cluster.world.time.now - startedAt;
    for (let touch = 1; touch <= hands.touches; touch += selectStride(1))
      for (const when of ['before', 'after'] as const)
        await expectKept(await prepare(), [{ killAt: { touch, when } }], { touch, when });
    await expectKept(await prepare(), [{ loseAnswers: 'all' }], 'lost answers');
    for (let atMs = 0; atMs < tookMs - 2_000; atMs += 200 * selectStride(1)) {
      const one = await prepare();
      one.cluster.world.time.in(atMs, () => one.cluster.world.group.apply());
      await expectKept(one, [], { atMs });
    }
  },
);

test(
  'an abort at any time leaves one member in service for each node, and never fewer voters',
  { timeout: 120_000 },
  async () => {
    const kept = new Set();
    for (let atMs = 0; atMs < 30_000; atMs += 150 * selectStride(1)) {
      const cluster = new Grouped();
      const { world } = cluster;
      const plan = await cluster.planUpgrade();
      const hands = cluster.hands();
      world.time.in(atMs, () => (hands.wish = 'now'));
      await cluster.runOnce(plan, hands);
      expect({ atMs, end: await cluster.abort() }).toEqual({ atMs, end: aborted });
      world.time.pass(20_000);
      const wrong = [
        ...world.sampler.violations,
        ...listGroupProblems(world, (id) => world.cloud.machines.get(id)?.image ?? ''),
      ];
      expect({ atMs, wrong }).toEqual({ atMs, wrong: [] });
      kept.add(world.group.instances.has('i-001'));
    }
    expect([...kept]).toEqual([true, false]);
  },
);

test('a successor that hangs is terminated, and its peer is removed afterwards', async () => {
  const { cluster } = await haltAtBrokenTemplate(templates['votes, but is never healthy']);
  cluster.world.lose('kv-4');
  expect(await cluster.abort()).toEqual(aborted);
  expect(cluster.listProblemsAfterAbort()).toEqual([
    expect.stringContaining('the voter kv-4 was terminated'),
  ]);
});

test('a successor is neither removed nor terminated while the others would lose their quorum', async () => {
  const { cluster } = await haltAtBrokenTemplate(templates['votes, but accepts no login']);
  cluster.world.lose('kv-2');
  expect(requireHalt(await cluster.abort())).toMatchObject({ step: 'terminate-successor' });
  expect(cluster.world.effects.has('terminate-in-group')).toBe(false);
  cluster.world.mend('kv-2');
  expect(await cluster.abort()).toEqual(aborted);
  expect(cluster.listProblemsAfterAbort()).toEqual([]);

  const at = await atStep('prove', { strategy: 'group' });
  Object.assign(at.progress, { phase: { kind: 'aborting', because: 'broken', after: null } });
  const started = { kind: 'started', at: at.observation.at };
  Object.assign(at.progress.subjects['kv-1']?.steps ?? {}, { 'withdraw-member': started });
  expect(at.decide((seen) => silence(seen, 'kv-2'))).toMatchObject({ effect: { kind: 'remove-peer' } });
  expect(at.decide((seen) => ['kv-2', 'kv-3'].forEach((node) => silence(seen, node))).kind).toBe('wait');
});

test('an abort removes no instance after the capacity was raised, and the third one ends the run as it is', async () => {
  const { cluster } = await haltAtBrokenTemplate(templates['votes, but is never healthy']);
  cluster.world.group.desired = 4;
  cluster.world.time.pass(5_000);
  for (const _ of [1, 2]) expect(requireHalt(await cluster.abort()).because).toContain('set it back to 3');
  expect(await cluster.abort()).toEqual({ ...aborted, left: ['kv-1'] });
  expect(cluster.world.effects.has('remove-peer')).toBe(false);
});

test('a resumed run does not go on after an abort has removed the successor', async () => {
  const { cluster } = await haltAtBrokenTemplate(templates['votes, but is never healthy']);
  await cluster.ask('abort', 'broken');
  const hands = cluster.hands();
  requireHalt(
    await cluster.runOnce(
      null,
      hands,
      once('step-started', 'exit-standby', () => (hands.nextCall = 'refused')),
    ),
  );
  await cluster.ask('resume', 'allowed now');
  expect(requireHalt(await cluster.runOnce(null)).because).toContain('abort again');
  expect(await cluster.abort()).toEqual(aborted);
  expect(cluster.listProblemsAfterAbort()).toEqual([]);
});

test('a check that objects during the bake time stops the run while the old member can still be kept', async () => {
  const scenario = new Grouped();
  const script = { at: ['bake' as const], answer: () => fail };
  const cluster = await new CheckedCluster([script], scenario).planFor('upgrade', scenario.release('2'));
  expect(await cluster.run()).toMatchObject({ kind: 'paused' });
  expect(await scenario.abort()).toEqual(aborted);
  expect(scenario.listProblemsAfterAbort()).toEqual([]);
});

test('an abort does not wait for the launch hook of a successor that never completes it', async () => {
  const { cluster } = await haltAtBrokenTemplate(templates['never starts its server'], 3_600_000);
  cluster.world.group.hookMs = 0;
  expect(await cluster.abort()).toEqual(aborted);
  expect(cluster.listProblemsAfterAbort()).toEqual([]);
});

const dangers = {
  'is marked as unhealthy': ({ group }: World) =>
    Object.assign(group.instances.get('i-001') ?? {}, { isUnhealthy: true }),
  'is stopped': ({ cloud }: World) => cloud.stop({ kind: 'stop-instance', instance: 'i-001' }),
};

test.each(Object.entries(dangers))('an old instance stays in standby while it %s', async (cause, arrange) => {
  const { cluster } = await haltAtBrokenTemplate(templates['never starts its server']);
  arrange(cluster.world);
  expect(JSON.stringify(requireHalt(await cluster.abort()).evidence)).toContain(`i-001 ${cause}`);
  expect([cluster.world.group.desired, cluster.world.group.instances.get('i-001')?.lifecycle]).toEqual([
    3,
    'Standby',
  ]);
});

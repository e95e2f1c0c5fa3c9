import { expect, test } from 'vitest';
import { readResult } from '../journal/successors.js';
import type { Observation } from '../model/observation.js';
import type { StepName } from '../model/step-name.js';
import { describeRefusal } from '../plan/refusal.js';
import { aftermath } from '../simulator/aftermath.js';
import type { Listener } from '../simulator/hands.js';
import { ec2 } from '../simulator/profile.js';
import type { World } from '../simulator/world.js';
import { atStep, longWatched, says, type Writable } from '../test-support/at-step.js';
import { Grouped, once } from '../test-support/grouped.js';
import { requireHalt } from '../test-support/restarting.js';
import { selectStride } from '../test-support/sweeps.js';

const finished = { kind: 'finished', outcome: 'done', left: [] };

test.each([0, 20_000])(
  'every member gets a successor, the leader last, with lifecycle hooks of %i ms',
  async (hookMs) => {
    const cluster = new Grouped({ profile: ec2, nodes: 5 });
    const { group, service, time } = cluster.world;
    group.hookMs = hookMs;
    const plan = await cluster.planUpgrade();
    const [sizes, voters, order] = [new Set(), new Set(), [] as string[]];
    time.everyTick(() => {
      sizes.add([group.min, group.desired, group.max].join());
      voters.add(service.voters.length);
      if (group.suspended.size > 0)
        expect(group.suspended.has('Launch') || group.suspended.has('Terminate')).toBe(true);
    });
    const end = await cluster.runOnce(plan, cluster.hands(), (event) => {
      if (event.kind === 'answered' && event.effect.kind === 'enter-standby') order.push(event.subject);
    });
    expect(end).toEqual(finished);
    expect(order).toEqual(['kv-1', 'kv-2', 'kv-3', 'kv-4', 'kv-5']);
    expect([[...sizes], [...voters]]).toEqual([['5,5,5'], [5, 6]]);
    expect(cluster.world.effects.has('set-guard') || cluster.world.effects.has('complete-hooks')).toBe(false);
    expect(aftermath(cluster.world, plan)).toEqual([]);
  },
);

test(
  'a terraform apply at any time is undone, and the upgrade still completes',
  { timeout: 120_000 },
  async () => {
    for (let atMs = 0; atMs < 75_000; atMs += 700 * selectStride(1)) {
      const cluster = new Grouped();
      const { group, time, profile } = cluster.world;
      const plan = await cluster.planUpgrade();
      let running = 0;
      time.in(atMs, () => group.apply());
      time.in(
        atMs + 2 * (profile.staleMs + plan.settings.pollMs),
        () => (running = 8 - group.suspended.size),
      );
      const end = await cluster.runOnce(plan);
      expect({ atMs, end, wrong: aftermath(cluster.world, plan) }).toEqual({
        atMs,
        end: finished,
        wrong: [],
      });
      expect({ atMs, isHeld: running <= 1 }).toEqual({ atMs, isHeld: true });
    }
  },
);

type Change = (world: World) => unknown;

const refusals: Record<string, Change> = {
  'would launch version 3 of the launch template lt-kv, not version 2': ({ group }) => (group.version = 3),
  'an instance refresh is running': ({ group }) => (group.blockers = ['an instance refresh is running']),
  'the desired capacity of kv is 2': ({ group }) => {
    group.desired = 2;
    group.suspend(['Terminate']);
  },
  'i-001 is in standby': ({ group }) => {
    group.suspend(['Launch']);
    group.carryOut({ kind: 'enter-standby', instance: 'i-001' });
  },
  'runs no known member of the cluster': ({ group }) => (group.desired = 4),
  'kv-2 is not a healthy voter': (world) => world.lose('kv-2'),
  'the members list the peer dead': ({ service }) => (service.voters = [...service.voters, 'dead']),
};

test.each(Object.entries(refusals))('the plan is refused: %s', async (cause, arrange) => {
  const cluster = new Grouped();
  arrange(cluster.world);
  const planned = await cluster.plan('upgrade', cluster.release('2'));
  expect(planned.kind === 'refused' && planned.refusals.map(describeRefusal).join('\n')).toContain(cause);
});

test('a setting that endangers only a member that returns does not block the strategy', async () => {
  const cluster = new Grouped();
  const setting = { node: 'kv-1', setting: 'leave_on_terminate', value: 'true', because: 'it would leave' };
  cluster.world.service.unsafe = [setting];
  expect((await cluster.plan('upgrade', cluster.release('2'))).kind).toBe('refused');
  cluster.world.service.unsafe = [{ ...setting, endangers: 'return' }];
  expect(await cluster.upgrade()).toEqual(finished);
});

const changes: Record<string, [StepName, Change]> = {
  'would now launch version 3': ['hand-over', ({ group }) => (group.version = 3)],
  'would now launch version 2 of the launch template lt-kv with ami-3': [
    'hand-over',
    ({ group }) => (group.image = 'ami-3'),
  ],
  'was launched from version 2 of the launch template lt-kv with ami-3': [
    'enter-standby',
    ({ group }) => {
      group.image = 'ami-3';
      group.apply();
    },
  ],
  'the desired capacity of kv is now 4': ['launch', ({ group }) => (group.desired = 4)],
  'has launched several instances': [
    'launch',
    ({ group }) => {
      group.max = 4;
      group.apply();
    },
  ],
  'an instance refresh is running': [
    'launch',
    ({ group }) => (group.blockers = ['an instance refresh is running']),
  ],
  'would unbalance the zones': ['hand-over', ({ group }) => (group.zoneWithCapacity = 'zone-b')],
  'its successor runs version 3 instead of 2': [
    'launch',
    ({ service }) => service.versions.set('ami-2', '3'),
  ],
  'the successor i-004 was terminated': ['launch', ({ group }) => group.terminate('i-004')],
};

test.each(Object.entries(changes))(
  'the run halts before any member is removed: %s',
  async (cause, [step, change]) => {
    const cluster = new Grouped();
    const { world } = cluster;
    const listen = once('step-passed', step, () => {
      change(world);
      world.time.pass(2 * world.profile.staleMs);
    });
    expect((await cluster.upgradeUntilHalt(listen)).because).toContain(cause);
    expect(world.effects.has('remove-peer')).toBe(false);
  },
);

test('a successor that votes and hardly lags is not proved while it lacks the entries that preceded it', async () => {
  const at = await atStep('remove-member', { strategy: 'group' });
  const index = Number(readResult(at.progress, 'kv-1', 'enter-standby')?.['index']);
  expect(at.decide()).toMatchObject({ kind: 'act', effect: { kind: 'remove-peer' } });
  const decision = at.decide((seen) => {
    for (const { node } of seen.service.members)
      says(seen, node, (answer) => (answer.appliedIndex = node === 'kv-4' ? index - 1 : index));
  });
  expect(JSON.stringify(decision)).toContain('kv-4 has not applied the entries');
});

const doubts: Record<string, (seen: Writable<Observation>) => void> = {
  'the old member does not list it as a voter': (seen) =>
    says(seen, 'kv-1', (one) => (one.voters = ['kv-1', 'kv-2', 'kv-3'])),
  'a member lists a peer without a vote': (seen) =>
    says(seen, 'kv-2', (one) => (one.nonVoters = ['10.0.0.9'])),
  'it lacks the marker': (seen) => says(seen, 'kv-4', (one) => (one.sentinel = 'missing')),
  'it has other data': (seen) => says(seen, 'kv-4', (one) => (one.digest = 'other')),
  'another member is not healthy': (seen) => says(seen, 'kv-2', (one) => (one.healthy = false)),
  'it waits for a launch hook': (seen) =>
    Object.assign(seen.scalingGroup?.instances[3] ?? {}, { lifecycle: 'Pending:Wait' }),
};

test.each(Object.entries(doubts))(
  'a successor is not proved, and the old member is not removed, while %s',
  async (_, change) => {
    const proving = await atStep('prove', { strategy: 'group' });
    const watch = longWatched('kv-1', proving);
    expect([proving.decide(undefined, watch).kind, proving.decide(change, watch).kind]).toEqual([
      'pass',
      'wait',
    ]);
    expect((await atStep('remove-member', { strategy: 'group' })).decide(change).kind).toBe('wait');
  },
);

test('Terminate is not resumed while the group has an instance too many', async () => {
  const at = await atStep('retire-old', { strategy: 'group' });
  expect(at.decide()).toMatchObject({ effect: { kind: 'resume-process', process: 'Terminate' } });
  expect(at.decide((seen) => Object.assign(seen.scalingGroup ?? {}, { desired: 2 })).kind).toBe('wait');
});

test('an old member that joins again is removed again before its instance is terminated', async () => {
  const cluster = new Grouped();
  const { cloud, service, effects } = cluster.world;
  const rejoin = once('step-started', 'retire-old', () => {
    Object.assign(cloud.machines.get('i-001') ?? {}, { service: 'running' });
    service.voters = [...service.voters, 'kv-1'];
  });
  expect(await cluster.upgrade(rejoin)).toEqual(finished);
  expect([effects.get('remove-peer'), cluster.world.sampler.violations]).toEqual([4, []]);
});

test('an old member that dies while its successor joins does not stop the run', async () => {
  const cluster = new Grouped();
  const crash = once('step-passed', 'identify-successor', () =>
    Object.assign(cluster.world.cloud.machines.get('i-001') ?? {}, { isCrashing: true }),
  );
  cluster.world.service.guard = { cleanup: 'false' };
  expect(await cluster.upgrade(crash)).toEqual(finished);
});

test('a call that never takes effect is repeated only until the deadline of its step', async () => {
  const cluster = new Grouped();
  const { group, time } = cluster.world;
  const plan = await cluster.planUpgrade();
  const undo: Listener = (event) => {
    if (event.kind === 'answered') group.suspend(['Launch']);
  };
  const startedAt = time.now;
  expect(requireHalt(await cluster.runOnce(plan, cluster.hands(), undo)).because).toBe(
    'launch did not finish within 10 min',
  );
  expect(time.now - startedAt).toBeLessThan(11 * 60_000);
});

import { expect, test } from 'vitest';
import { isOverdue } from '../decide/deadline.js';
import { findWork } from '../decide/work.js';
import { parseEntry } from '../journal/journal.js';
import type { MemberAnswer, ObservedMember, MemberWork } from '../model/observation.js';
import { defaultSettings } from '../model/settings.js';
import { ask } from '../perform/request.js';
import type { Plan } from '../plan/plan.js';
import { Scenario } from '../simulator/index.js';
import { atStep } from '../test-support/at-step.js';

/** How kv-1 behaves during the 200 s after its start, given the seconds since then. The deadline of `prove` is 30 s. */
interface Behaviour {
  readonly answer: (own: MemberAnswer, seconds: number) => ObservedMember['answer'];
  readonly work?: (seconds: number) => MemberWork;
  readonly usedMiB?: (seconds: number) => number;
}

const unhealthy: Behaviour['answer'] = (own) => ({ ...own, healthy: false });
const silent: Behaviour['answer'] = () => ({ kind: 'silent', because: 'refused' });
const checking = (done: number, node = 'kv-1'): MemberWork => ({
  node,
  task: 'check',
  done,
  says: `at ${String(done)}`,
});

function slowCanary({ answer, work, usedMiB }: Behaviour) {
  const deadlinesMs = { ...defaultSettings.deadlinesMs, prove: 30_000 };
  const scenario = new Scenario({ seed: 1, nodes: 3, settings: { deadlinesMs } });
  const { time, service, cloud, effects } = scenario.world;
  const shown = new Set<string>();
  let startedAt: number | undefined;
  const elapsed = (): number =>
    effects.has('start-service') ? (time.now - (startedAt ??= time.now)) / 1_000 : Infinity;
  const run = (plan: Plan | null) => {
    const hands = scenario.hands();
    hands.ports.driver.look = (nodes) => {
      const [seen, seconds] = [service.look(nodes), elapsed()];
      if (seconds > 200) return Promise.resolve(seen);
      const members = seen.members.map((one) =>
        one.node === 'kv-1' && one.answer.kind === 'answered'
          ? { ...one, answer: answer(one.answer, seconds) }
          : one,
      );
      return Promise.resolve({ ...seen, members, work: work ? [work(seconds)] : [] });
    };
    hands.ports.eyes.guests = (ids) => {
      const data = {
        bytes: 2 ** 40,
        freeBytes: 2 ** 40 - (usedMiB?.(Math.min(200, elapsed())) ?? 0) * 2 ** 20,
      };
      return Promise.resolve(
        ids
          .map((id) => cloud.guest(id))
          .map((one) => ({ ...one, answer: { ...one.answer, disks: { data } } })),
      );
    };
    return scenario.runOnce(plan, hands, (event) => {
      const verdicts = event.kind === 'waiting' ? event.waits.flatMap((wait) => wait.for) : [];
      for (const { on, says } of verdicts) if (on === 'work-finished') shown.add(says);
    });
  };
  return { scenario, run, shown, upgrade: async () => run(await scenario.mustPlan('upgrade', '2')) };
}

const finished = { kind: 'finished', outcome: 'done' };
const halted = { halt: { subject: 'kv-1', step: 'prove' } };

test('work that advances outlasts the deadline, and is shown every ten seconds', async () => {
  const { upgrade, shown } = slowCanary({ answer: unhealthy, work: checking });
  expect(await upgrade()).toMatchObject(finished);
  expect(shown.size).toBeGreaterThan(15);
  expect(shown.size).toBeLessThan(22);
});

test.each([
  ['stalls', (seconds: number) => checking(Math.min(seconds, 50))],
  ['keeps starting over', (seconds: number) => checking(Math.floor(seconds) % 10)],
])('work that %s runs into the deadline', async (_, work) => {
  expect(await slowCanary({ answer: unhealthy, work }).upgrade()).toMatchObject(halted);
});

test('no work extends the time that a member is down', async () => {
  const { upgrade } = slowCanary({
    answer: silent,
    work: (seconds) => checking(seconds, 'kv-2'),
    usedMiB: (seconds) => 100 * seconds,
  });
  expect(await upgrade()).toMatchObject(halted);
});

test('no work extends the downtime of a node that is replaced outside the plan', async () => {
  const here = await atStep('attach-volume');
  const work = here.plan.nodes.map(({ name }) => checking(1, name));
  const observation = { ...here.observation, service: { ...here.observation.service, work } };
  expect(findWork({ ...here, observation, plan: { ...here.plan, moves: [] } })).toEqual([]);
});

test.each([
  ['shrinks', 100, finished],
  ['grows', -100, halted],
])('a member whose lag %s is waited for only if it would catch up', async (_, rate, end) => {
  const answer: Behaviour['answer'] = (own, seconds) => ({ ...own, appliedIndex: rate * seconds - 100_000 });
  expect(await slowCanary({ answer }).upgrade()).toMatchObject(end);
});

test.each([
  [10, finished],
  [0.01, halted],
])('a rebuild is waited for only while its volume fills: %d MiB/s', async (rate, end) => {
  const { scenario, run } = slowCanary({ answer: silent, usedMiB: (seconds) => rate * seconds });
  const planned = await scenario.plan('heal', scenario.release('1'), { nodes: ['kv-1'], rebuild: true });
  expect(await run(planned.kind === 'planned' ? planned.plan : null)).toMatchObject(end);
});

test('progress extends a step by at most a day', async () => {
  const here = await atStep('prove');
  const isLate = (hours: number): boolean => {
    const at = here.observation.at + hours * 3_600_000;
    const situation = {
      ...here,
      observation: { ...here.observation, at },
      work: { advancedAt: at, says: [] },
    };
    return isOverdue(situation, 'prove', { kind: 'started', at: here.observation.at });
  };
  expect([isLate(23), isLate(25)]).toEqual([false, true]);
});

test('a raised deadline applies to every later runner', async () => {
  const { upgrade, run, scenario } = slowCanary({ answer: unhealthy });
  expect(await upgrade()).toMatchObject(halted);
  for (const deadlinesMs of [{ prove: 300_000 }, { launch: 900_000 }])
    await ask(scenario.hands().ports, { kind: 'raise-deadlines', deadlinesMs, because: 'large', by: 'ada' });
  const entry = (await scenario.world.journal.read(0)).at(-1);
  expect(parseEntry(JSON.stringify(entry))).toEqual(entry);
  await scenario.ask('resume', 'large');
  expect(await run(null)).toMatchObject(finished);
});

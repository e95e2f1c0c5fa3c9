import { expect, test } from 'vitest';
import { defaultSettings } from '../model/settings.js';
import type { CheckEvent } from '../perform/check.js';
import { aftermath } from '../simulator/index.js';
import {
  type CheckedCluster,
  checkedUpgrade,
  fail,
  isFact,
  onlyAt,
  pass,
  pointOf,
  type Script,
  wait,
} from '../test-support/checked.js';
import { ringOf } from '../test-support/ring.js';

const done = { kind: 'finished', outcome: 'done', left: [] };
const minute = 60_000;

function throwing(): never {
  throw new Error('a bug');
}

async function results(cluster: CheckedCluster, point: string): Promise<readonly string[]> {
  return (await cluster.facts()).flatMap((fact) =>
    fact.kind === 'checked' && pointOf(fact.check) === point ? [fact.result] : [],
  );
}

/** Whether the replacement of the canary has been launched. */
const isLaunched = ({ progress }: CheckEvent): boolean =>
  progress.subjects['kv-1']?.steps.launch !== undefined;

test.each<[string, Script, string]>([
  ['fails', { answer: () => fail }, 'broken'],
  ['hangs', { answer: () => null }, 'no result within 20 s'],
  ['throws at its start', { answer: throwing }, 'a bug'],
  [
    'throws when it is polled or cancelled',
    { start: () => ({ result: throwing, cancel: throwing }) },
    'a bug',
  ],
  ['waits too long', { answer: () => wait }, 'still waiting after 1 min: not yet'],
  ['floods its output', { answer: () => ({ ...fail, says: 'x'.repeat(5_000_000) }) }, 'x'.repeat(1_000)],
])('the run pauses with no node out if a check %s', async (_, script, says) => {
  const cluster = await checkedUpgrade([{ ...script, at: ['after-node'] }]);
  const { time } = cluster.scenario.world;
  const limit = time.now + 2 * minute;
  expect(await cluster.run()).toEqual({
    kind: 'paused',
    because: `hook (after-node kv-1): ${says}`,
    check: { name: 'hook', at: 'after-node', node: 'kv-1' },
  });
  expect(time.now).toBeLessThan(limit);
  expect(await cluster.stages()).toBe('proven before before');
});

test('a check is cancelled at its deadline', async () => {
  const cluster = await checkedUpgrade([{ at: ['before-node'], answer: () => null }]);
  await cluster.run();
  expect(cluster.executions).toMatchObject([{ state: 'cancelled' }]);
  expect(cluster.scenario.world.time.now - (cluster.executions[0]?.now ?? 0)).toBeLessThan(22_000);
  expect(cluster.scenario.world.effects.size).toBe(0);
});

test.each(['safe-point', 'now'] as const)('an interrupt cancels a running check: %s', async (stopRequest) => {
  const cluster = await checkedUpgrade([{ at: ['before-node'], answer: () => null }]);
  expect(await cluster.run({ faults: { interruptAt: { touch: 8, wish: stopRequest } } })).toEqual({
    kind: 'interrupted',
    at: stopRequest,
  });
  expect(cluster.executions).toMatchObject([{ state: 'cancelled' }]);
});

test('a long wait keeps the lease, expires no deadline, and journals only changes', async () => {
  let until: number | undefined;
  const answer: Script['answer'] = (event) => {
    if (!isLaunched(event)) return pass;
    until ??= event.now + 4 * minute;
    return event.now < until ? wait : pass;
  };
  const cluster = await checkedUpgrade([{ at: ['before-node'], freshMs: 1, waitMs: 5 * minute, answer }], {
    settings: { deadlinesMs: { ...defaultSettings.deadlinesMs, launch: minute } },
  });
  const rivals: Promise<{ readonly kind: string }>[] = [];
  const { time, lease } = cluster.scenario.world;
  time.in(3 * minute, () => rivals.push(lease.acquire('rival', minute)));
  expect(await cluster.run()).toEqual(done);
  expect(await Promise.all(rivals)).toMatchObject([{ kind: 'taken' }]);
  expect(await results(cluster, 'before-node kv-1')).toEqual(['continue', 'wait', 'continue']);
  const retries = cluster.executions.filter((one) => isLaunched(one) && one.now < (until ?? 0));
  expect(retries.length).toBeGreaterThan(30);
  expect(retries.length).toBeLessThanOrEqual(48);
});

test('a pass expires, so a check that turns bad while the machine boots stops the take-down', async () => {
  const answer: Script['answer'] = (event) => (isLaunched(event) ? fail : pass);
  const cluster = await checkedUpgrade([{ at: ['before-node'], freshMs: 1_000, answer }]);
  expect(await cluster.run()).toMatchObject({ kind: 'paused', check: { at: 'before-node', node: 'kv-1' } });
  expect(await cluster.stages()).toBe('before before before');
});

test('a pass expires while a later check runs', async () => {
  let isOpen = true;
  const closing: Script['answer'] = () => {
    isOpen = false;
    return pass;
  };
  const cluster = await checkedUpgrade([
    { name: 'window', at: ['before-node'], freshMs: 12_000, answer: () => (isOpen ? pass : fail) },
    { at: ['before-node'], takesMs: 15_000, answer: closing },
  ]);
  expect(await cluster.run()).toMatchObject({ kind: 'paused', check: { name: 'window', node: 'kv-1' } });
  expect(cluster.scenario.world.effects.size).toBe(0);
});

test('slow checks of a wave do not keep expiring each other', async () => {
  const cluster = await checkedUpgrade([{ at: ['before-node'], freshMs: 2_000, takesMs: 3_000 }], ringOf(6));
  cluster.scenario.world.time.in(10 * minute, () => (cluster.hands.wish = 'now'));
  expect(await cluster.run()).toEqual(done);
  expect(cluster.executions.length).toBeLessThanOrEqual(2 * cluster.plan.moves.length);
});

test('a step that passes meanwhile does not restart a check', async () => {
  const cluster = await checkedUpgrade([{ at: ['before-node'], takesMs: 10_000 }]);
  await cluster.runUntil(isFact('effect-done kv-1 launch'));
  expect(await cluster.run()).toEqual(done);
  expect(cluster.executions.filter(({ state }) => state !== 'finished')).toEqual([]);
});

test('another runner repeats the checks of a node that is not out yet', async () => {
  const cluster = await checkedUpgrade([{}]);
  await cluster.runUntil(isFact('step-passed kv-2 hand-over'));
  const before = cluster.executions.length;
  await cluster.runUntil(isFact('effect-intended kv-2 take-down'));
  expect(cluster.points().slice(before)).toEqual(['before-node kv-2']);
});

test('no check starts or blocks between take-down and proof', async () => {
  const cluster = await checkedUpgrade([{ freshMs: 1 }, { name: 'bake', at: ['bake'], answer: () => null }]);
  expect(await cluster.run()).toEqual(done);
  expect(cluster.startedWhileOut()).toEqual([]);
  expect(cluster.executions.filter(({ at }) => at === 'bake').map(({ state }) => state)).toEqual([
    'cancelled',
    'cancelled',
    'cancelled',
  ]);
});

test.each<[string, Script]>([
  ['fails', { answer: () => fail }],
  ['throws', { start: () => ({ result: throwing, cancel: throwing }) }],
  ['exceeds its deadline', { answer: () => null, deadlineMs: 1_000 }],
])('a check that %s during the bake pauses the run after the proof', async (_, script) => {
  const cluster = await checkedUpgrade([{ ...script, at: ['bake'] }]);
  expect(await cluster.run()).toMatchObject({ kind: 'paused', check: { at: 'bake', node: 'kv-1' } });
  expect(await cluster.stages()).toBe('proven before before');
});

test('a check is repeated during the bake, and its results do not extend the deadline of the proof', async () => {
  let count = 0;
  const answer: Script['answer'] = () => ((count += 1) % 2 === 0 ? wait : pass);
  const cluster = await checkedUpgrade([{ at: ['bake'], freshMs: 5_000, answer }], {
    settings: { deadlinesMs: { ...defaultSettings.deadlinesMs, prove: minute } },
  });
  await cluster.runUntil(isFact('step-started kv-1 prove'));
  cluster.scenario.world.lose('kv-2');
  cluster.scenario.world.time.in(5 * minute, () => (cluster.hands.wish = 'now'));
  expect(await cluster.run()).toMatchObject({ kind: 'halted', halt: { step: 'prove' } });
  expect(count).toBeGreaterThan(5);
});

test.each(['before-node kv-2', 'after-node kv-1'])(
  'the check that paused at %s learns who resumed, and why',
  async (point) => {
    const cluster = await checkedUpgrade([{ name: 'other' }, { answer: onlyAt(point, fail) }]);
    expect(await cluster.run()).toMatchObject({ kind: 'paused' });
    expect(await cluster.run()).toMatchObject({ kind: 'paused' });
    await cluster.scenario.ask('resume', 'looks good');
    expect(await cluster.run()).toEqual(done);
    const resumed = cluster.executions.filter((one) => one.resumed !== undefined);
    expect(resumed.map((one) => [one.name, pointOf(one), one.resumed])).toEqual([
      ['hook', point, { by: 'operator', because: 'looks good' }],
    ]);
    expect(aftermath(cluster.scenario.world, cluster.plan)).toEqual([]);
  },
);

test('resuming does not skip a check that still fails', async () => {
  const cluster = await checkedUpgrade([{ at: ['after-node'], answer: () => fail }]);
  await cluster.run();
  await cluster.scenario.ask('resume', 'try again');
  expect(await cluster.run()).toMatchObject({ kind: 'paused' });
  expect(await cluster.stages()).toBe('proven before before');
});

test.each(['with', 'without'])('a run that a check has paused is aborted %s the checks', async (having) => {
  const cluster = await checkedUpgrade([
    { at: ['before-node', 'after-node'], answer: onlyAt('after-node kv-1', fail) },
  ]);
  await cluster.run();
  const before = cluster.points();
  await cluster.scenario.ask('abort', 'not today');
  const end = await cluster.run({ checks: having === 'with' ? cluster.checks : [] });
  expect(end).toEqual({ kind: 'finished', outcome: 'aborted', left: [] });
  expect(cluster.points()).toEqual(before);
  expect(cluster.scenario.world.service.guard['cleanup']).toBe('true');
});

test('an abort cancels a check that is running', async () => {
  const cluster = await checkedUpgrade([{ at: ['after-node'], answer: () => null, deadlineMs: 5 * minute }]);
  const { scenario } = cluster;
  const { time } = scenario.world;
  const startedAt = time.now;
  let aborted: Promise<unknown> | undefined;
  const end = await cluster.run({
    listen: () => {
      if (cluster.executions.length > 0) aborted ??= scenario.ask('abort', 'not today');
    },
  });
  expect(await aborted).toEqual({ kind: 'recorded' });
  expect(end).toMatchObject({ kind: 'finished', outcome: 'aborted' });
  expect(cluster.executions).toMatchObject([{ state: 'cancelled' }]);
  expect(time.now - startedAt).toBeLessThan(minute);
});

test.each([
  ['is passed on', 'bake kv-1', { rollback: true }, true],
  ['needs the permission of the plan', 'bake kv-1', {}, undefined],
  ['needs a changed node', 'before-node kv-1', { rollback: true }, undefined],
] as const)('a request for a rollback %s', async (_, point, permission, rollback) => {
  const answer = onlyAt(point, { ...fail, rollback: true });
  const cluster = await checkedUpgrade([{ at: ['before-node', 'bake'], ...permission, answer }]);
  const end = await cluster.run({ checks: cluster.checks.map((check) => ({ ...check, rollback: true })) });
  expect(end.kind === 'paused' && [end.check?.name, end.check?.rollback]).toEqual(['hook', rollback]);
});

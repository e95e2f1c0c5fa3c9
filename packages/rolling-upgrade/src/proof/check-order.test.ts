import { expect, test } from 'vitest';
import { appliesTo, occasionsBefore } from '../decide/check-points.js';
import type { Fact } from '../journal/fact.js';
import { type Stage, subjectOf } from '../journal/progress.js';
import { strategyNames } from '../model/release.js';
import { aftermath, Scenario } from '../simulator/index.js';
import {
  CheckedCluster,
  checkedUpgrade,
  fail,
  hookPoints,
  isFact,
  pointOf,
  type Script,
} from '../test-support/checked.js';
import { scenarioHere } from '../test-support/converting.js';
import { ringOf } from '../test-support/ring.js';
import { story } from '../test-support/story.js';

const done = { kind: 'finished', outcome: 'done', left: [] };
const everywhere: Script = { at: [...hookPoints, 'bake', 'before-conversion'] };
const first: Script = { name: 'first', at: ['after-node'], nodes: 'first' };
const between: Script = { name: 'between', at: ['after-node'], nodes: 'between' };

/** The results of the check `hook`, interleaved with the journal events at which a node goes down and is healthy again. */
function timeline(facts: readonly Fact[]): readonly string[] {
  const lines = facts.flatMap((fact) => {
    if (fact.kind === 'checked') return fact.check.name === 'hook' ? [pointOf(fact.check)] : [];
    if (fact.kind === 'effect-intended' && ['take-down', 'enter-standby'].includes(fact.step))
      return [`down ${fact.subject}`];
    if (fact.kind === 'effect-intended' && fact.step === 'convert-data') return ['convert'];
    return fact.kind === 'step-passed' && fact.step === 'prove' ? [`proven ${fact.subject}`] : [];
  });
  return lines.filter((line, at) => line !== lines[at - 1]);
}

const threeNodes = ['kv-1', 'kv-2', 'kv-3'].flatMap((node) =>
  ['before-node', 'down', 'bake', 'proven', 'after-node'].map((what) => `${what} ${node}`),
);

function converting(scripts: readonly Script[]): Promise<CheckedCluster> {
  const scenario = scenarioHere();
  return new CheckedCluster(scripts, scenario).planFor(
    'upgrade',
    scenario.release('3', { convertsFrom: '2' }),
  );
}

test.each(strategyNames)('with %s, each point runs once and in order', async (strategy) => {
  const cluster = await checkedUpgrade([{ ...everywhere, takesMs: 500 }], { strategy });
  expect(await cluster.run()).toEqual(done);
  const order = ['run-start', ...threeNodes, 'run-end'];
  expect(timeline(await cluster.facts())).toEqual(order);
  expect(cluster.points()).toEqual(order.filter((line) => !/^(down|proven)/.test(line)));
  expect(cluster.executions.at(-1)?.end).toEqual(done);
  expect(aftermath(cluster.scenario.world, cluster.plan)).toEqual([]);
});

test('all nodes of a wave are checked before its first take-down and after its last proof', async () => {
  const cluster = await checkedUpgrade([{}], ringOf(6));
  expect(await cluster.run()).toEqual(done);
  const waves = [['kv-1'], ['kv-4'], ['kv-2', 'kv-5'], ['kv-3', 'kv-6']];
  const pointsOf = (wave: readonly string[]) =>
    ['before-node', 'after-node'].flatMap((at) => wave.map((node) => `${at} ${node}`));
  expect(cluster.points()).toEqual(['run-start', ...waves.flatMap(pointsOf), 'run-end']);
  expect(cluster.startedWhileOut()).toEqual([]);
  expect(aftermath(cluster.scenario.world, cluster.plan)).toEqual([]);
});

test('a conversion is checked after the last node', async () => {
  const cluster = await converting([everywhere, between]);
  expect(await cluster.run()).toEqual(done);
  expect(timeline(await cluster.facts())).toEqual([
    'run-start',
    ...threeNodes,
    'before-conversion',
    'convert',
    'run-end',
  ]);
  expect(cluster.points('between')).toEqual(['after-node kv-1', 'after-node kv-2', 'after-node kv-3']);
});

test('no check holds up a conversion that has begun', async () => {
  const cluster = await converting([{ at: ['before-conversion'] }]);
  await cluster.runUntil(isFact('effect-intended cluster.closing convert-data'));
  const [progress, observation] = [await cluster.progress(), await cluster.scenario.observe()];
  expect(occasionsBefore({ plan: cluster.plan, progress, observation }, { kind: 'wait', waits: [] })).toEqual(
    [],
  );
  expect(await cluster.run({ checks: [] })).toEqual(done);
});

test('a runner without the checks begins no conversion', async () => {
  const cluster = await converting([{ at: ['before-conversion'] }]);
  await cluster.runUntil(isFact('step-passed kv-3 prove'));
  expect(await cluster.run({ checks: [] })).toMatchObject({ kind: 'paused' });
  expect(cluster.scenario.world.effects.get('convert-data')).toBeUndefined();
});

test.each([
  ['single nodes', {}, ['kv-1', 'kv-2']],
  ['waves', ringOf(6), ['kv-1', 'kv-4', 'kv-5']],
])('with %s, `first` follows only the canary and `between` all but the last', async (_, setup, nodes) => {
  const cluster = await checkedUpgrade([first, between], setup);
  expect(await cluster.run()).toEqual(done);
  expect(cluster.points('first')).toEqual(['after-node kv-1']);
  expect(cluster.points('between')).toEqual(nodes.map((node) => `after-node ${node}`));
});

test('`between` waits for the whole wave, even if its last node is proven first', async () => {
  const cluster = await checkedUpgrade([between], ringOf(6));
  await cluster.runUntil(isFact('step-passed kv-5 prove'));
  const [progress, observation] = [await cluster.progress(), await cluster.scenario.observe()];
  const appliesIf = (stage: Stage) => {
    const subjects = { ...progress.subjects, 'kv-2': { ...subjectOf(progress, 'kv-2'), stage } };
    const situation = { plan: cluster.plan, progress: { ...progress, subjects }, observation };
    return cluster.checks.some((check) => appliesTo(check, { at: 'after-node', node: 'kv-5' }, situation));
  };
  expect([appliesIf('before'), appliesIf('proven')]).toEqual([false, true]);
});

test('a plan without checks has the same hash, and its journal has no results', async () => {
  const { plan } = await story('upgrade', { seed: 7, nodes: 3 });
  const cluster = await checkedUpgrade([]);
  expect(cluster.plan).toStrictEqual(plan);
  expect(Object.keys(plan)).not.toContain('checks');
  expect(await cluster.run()).toEqual(done);
  expect(Object.keys(await cluster.progress())).not.toContain('checks');
  expect((await checkedUpgrade([{}])).plan.hash).not.toBe(plan.hash);
});

test('passing checks change no other fact of a run', async () => {
  const steps = async (cluster: CheckedCluster) => {
    await cluster.run();
    return (await cluster.facts())
      .flatMap((fact) => (fact.kind === 'step-passed' ? `${fact.subject} ${fact.step}` : []))
      .sort();
  };
  expect(await steps(await checkedUpgrade([everywhere]))).toEqual(await steps(await checkedUpgrade([])));
});

const failing: Script = { ...everywhere, answer: () => fail };

test('a rollback is never held, and only its end is notified', async () => {
  const { scenario } = await story('rollback', { seed: 7, nodes: 3 });
  const cluster = await new CheckedCluster([failing], scenario).planFor('rollback', scenario.release('1'));
  expect(await cluster.run()).toEqual(done);
  expect(cluster.points()).toEqual(['run-end']);
});

test.each(['heal', 'upgrade'] as const)('a repair with the intent %s is never held', async (intent) => {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  scenario.world.lose('kv-1');
  const cluster = await new CheckedCluster([failing], scenario).planFor(intent, scenario.release('1'));
  expect(await cluster.run()).toEqual(done);
  expect(cluster.points()).toEqual(['run-end']);
});

test('an upgrade that repairs a node and then converts the data keeps its checks', async () => {
  const cluster = await converting([{ at: ['before-conversion'], answer: () => fail }]);
  expect(await cluster.run()).toMatchObject({ kind: 'paused', check: { at: 'before-conversion' } });
  const { scenario } = cluster;
  scenario.world.lose('kv-1');
  await cluster.planFor('upgrade', scenario.release('3', { convertsFrom: '2' }));
  expect(cluster.plan).toMatchObject({
    moves: [{ node: 'kv-1', place: 'unhealthy' }],
    conversion: { way: 'forth' },
    checks: [{ name: 'hook' }],
  });
});

test.each([
  ['before-node', 'retire-old'],
  ['after-node', 'prove'],
] as const)(
  'a runner that lacks a check at %s finishes the node that is out, and pauses',
  async (at, step) => {
    const cluster = await checkedUpgrade([{ at: [at] }]);
    await cluster.runUntil(isFact('effect-intended kv-1 take-down'));
    expect(await cluster.run({ checks: [] })).toEqual({
      kind: 'paused',
      because: 'the plan requires checks that are not configured here: hook',
    });
    expect(await cluster.stages()).toBe('proven before before');
    expect((await cluster.facts()).findLast(({ kind }) => kind === 'step-passed')).toMatchObject({ step });
    await cluster.scenario.ask('resume', 'configured');
    expect(await cluster.run()).toEqual(done);
  },
);

test('a runner without the checks takes down no further node of a wave', async () => {
  const cluster = await checkedUpgrade([{ at: ['before-node'] }], ringOf(6));
  await cluster.runUntil(isFact('effect-intended kv-2 take-down'));
  expect(await cluster.run({ checks: [] })).toMatchObject({ kind: 'paused' });
  expect(await cluster.stages()).toBe('proven proven proven before before before');
});

test.each([
  ['finished', 'before-node'],
  ['paused', 'after-node'],
] as const)('without the checks, the last node ends as %s if they run at %s', async (kind, at) => {
  const cluster = await checkedUpgrade([{ at: [at] }]);
  await cluster.runUntil(isFact('effect-intended kv-3 take-down'));
  expect(await cluster.run({ checks: [] })).toMatchObject({ kind });
  expect(await cluster.stages()).toBe('proven proven proven');
});

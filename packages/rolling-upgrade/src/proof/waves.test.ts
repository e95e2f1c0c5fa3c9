import { expect, test } from 'vitest';
import { nodesOut } from '../decide/site.js';
import { replay } from '../journal/advance.js';
import type { Fact } from '../journal/fact.js';
import { nothingYet } from '../journal/progress.js';
import { aftermath, type Listener, Scenario, type Setup } from '../simulator/index.js';
import { ringOf, takenDown } from '../test-support/ring.js';

async function begin(setup: Setup = ringOf(9)) {
  const scenario = new Scenario(setup);
  const plan = await scenario.mustPlan('upgrade', '2');
  const { world } = scenario;
  const entries = () => world.journal.read(0);
  const out = async () => nodesOut({ plan, progress: replay(nothingYet, await entries()) });
  return { scenario, world, plan, entries, out };
}

function on(kind: Fact['kind'], key: string, act: () => void): Listener {
  return (event) => {
    const fact = event.kind === 'recorded' ? event.entry.fact : undefined;
    if (fact?.kind === kind && 'step' in fact && `${fact.subject} ${fact.step}` === key) act();
  };
}

test.each(['swap', 'replace'] as const)(
  '%s replaces a zone at once, and the next one only after it',
  async (strategy) => {
    const { scenario, world, plan, entries } = await begin({ ...ringOf(9), strategy });
    expect(await scenario.runToEnd(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
    expect(aftermath(world, plan)).toEqual([]);
    expect(world.sampler.mostOut).toBe(3);
    const waveOf = new Map(plan.moves.map(({ node, wave }) => [node, wave]));
    const waves = (await entries()).flatMap(({ fact }) =>
      'step' in fact && ['take-down', 'prove'].includes(fact.step) ? (waveOf.get(fact.subject) ?? []) : [],
    );
    expect(waves).toEqual(waves.toSorted());
  },
);

test('a ring with new root volumes goes one node at a time', async () => {
  const { scenario, world, plan } = await begin({ ...ringOf(4, 1), strategy: 'replace-root-volume' });
  expect(await scenario.runToEnd(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect([aftermath(world, plan), world.sampler.mostOut]).toEqual([[], 1]);
});

test('the nodes of a wave drain in parallel', async () => {
  const { scenario, world, plan, entries } = await begin();
  world.drainMs = 30_000;
  await scenario.runToEnd(plan);
  const stopped = (await entries()).flatMap(({ at, fact }) =>
    fact.kind === 'step-passed' &&
    fact.step === 'take-down' &&
    ['kv-2', 'kv-5', 'kv-8'].includes(fact.subject)
      ? at
      : [],
  );
  expect(stopped).toHaveLength(3);
  expect(Math.max(...stopped) - Math.min(...stopped)).toBeLessThan(world.drainMs);
});

test('a node that was told to stop does not count, although it still looks healthy', async () => {
  const { scenario, world, plan } = await begin();
  world.drainMs = 30_000;
  // From now on kv-2 and kv-5 share a group, which the plan could not know.
  const regroup = on('step-passed', 'kv-7 retire-old', () => world.ring?.keyspaces.set('wide', 4));
  const out = new Set<string>();
  const both: string[] = [];
  await scenario.runToEnd(plan, [], (event) => {
    regroup(event);
    const fact = event.kind === 'recorded' ? event.entry.fact : undefined;
    if (fact?.kind === 'effect-intended' && fact.step === 'take-down') out.add(fact.subject);
    if (fact?.kind === 'step-passed' && fact.step === 'prove') out.delete(fact.subject);
    if (out.has('kv-2') && out.has('kv-5')) both.push(fact?.kind ?? '');
  });
  expect(both).toEqual([]);
  expect(aftermath(world, plan)).toEqual([]);
});

test('no node of a wave stops before all its replacements have passed their test', async () => {
  const { scenario, world, plan, entries } = await begin();
  const hang = on('step-passed', 'kv-8 test-replacement', () => {
    for (const machine of world.cloud.machines.values())
      if (machine.node === 'kv-8' && machine.image === 'ami-2') machine.lost = true;
  });
  const end = await scenario.runToEnd(plan, [], hang);
  expect(end).toMatchObject({ kind: 'halted', halt: { evidence: [{ on: 'wave-ready' }] } });
  expect(takenDown(await entries())).toEqual(['kv-1', 'kv-4', 'kv-7']);
});

test('a halt first brings back the other nodes of its wave, and begins no further one', async () => {
  const { scenario, world, plan, entries, out } = await begin();
  const wipe = on('step-passed', 'kv-2 take-down', () => {
    const disk = world.cloud.disks.get('vol-2');
    if (disk !== undefined) disk.identity = null;
  });
  const end = await scenario.runToEnd(plan, [], wipe);
  expect(end).toMatchObject({ kind: 'halted', halt: { subject: 'kv-2', step: 'mount-volume' } });
  expect(await out()).toEqual(['kv-2']);
  expect(takenDown(await entries())).toEqual(['kv-1', 'kv-4', 'kv-7', 'kv-2', 'kv-5', 'kv-8']);
  expect(world.sampler.violations).toEqual([]);
});

test('a halt takes down no node of its wave that is still up', async () => {
  const { scenario, world, plan, entries } = await begin();
  const damage = on('effect-intended', 'kv-2 take-down', () => {
    world.ring?.keyspaces.set('wide', 4);
    const disk = world.cloud.disks.get('vol-2');
    if (disk !== undefined) disk.identity = null;
  });
  const end = await scenario.runToEnd(plan, [], (event) => {
    damage(event);
    const isRefused = event.kind === 'answered' && event.outcome.kind === 'refused';
    if (isRefused) world.ring?.keyspaces.delete('wide');
  });
  expect(end).toMatchObject({ kind: 'halted', halt: { subject: 'kv-2' } });
  expect(takenDown(await entries())).not.toContain('kv-5');
});

test('a member of another zone that is lost stops the next wave', async () => {
  const { scenario, world, plan, entries } = await begin();
  const end = await scenario.runToEnd(
    plan,
    [],
    on('step-passed', 'kv-1 retire-old', () => world.lose('kv-9')),
  );
  expect(end).toMatchObject({ kind: 'halted' });
  expect(takenDown(await entries())).toEqual(['kv-1']);
});

test('a stop at the next safe point brings the whole wave back first', async () => {
  const { scenario, plan, entries, out } = await begin();
  const hands = scenario.hands();
  const end = await scenario.runOnce(
    plan,
    hands,
    on('step-passed', 'kv-8 take-down', () => (hands.wish = 'safe-point')),
  );
  expect(end).toEqual({ kind: 'interrupted', at: 'safe-point' });
  expect(await out()).toEqual([]);
  expect(takenDown(await entries())).toHaveLength(6);
});

test('99 nodes in three zones take 4 waves', { timeout: 120_000 }, async () => {
  const { scenario, world, plan } = await begin(ringOf(99));
  expect(plan.moves.at(-1)?.wave).toBe(4);
  expect(await scenario.runToEnd(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(aftermath(world, plan)).toEqual([]);
});

import { FakeClock } from '@moult/operator/internal/traffic/testing';
import type { QuorumProbe } from '@moult/service';
import { describe, expect, test } from 'vitest';
import { summariseQuorum } from './quorum-summary.js';
import { type QuorumSample, Sampler } from './sampler.js';

const nodes = ['kv-1', 'kv-2', 'kv-3'];

interface World {
  term: number;
  leader: string | null;
  readonly down: Set<string>;
  readonly alone: Set<string>;
  readonly learners: Set<string>;
  /** Members that have not yet noticed the loss of the leader, mapped to the leader that they still report. */
  readonly loyal: Map<string, string>;
}

function world(): World {
  return {
    term: 4,
    leader: 'kv-3',
    down: new Set(),
    alone: new Set(),
    learners: new Set(),
    loyal: new Map(),
  };
}

function probes(clock: FakeClock, of: World): readonly QuorumProbe[] {
  return nodes.map((node) => ({
    node,
    look: () =>
      new Promise((resolve) => {
        if (of.down.has(node)) return;
        clock.after(3, () =>
          resolve({
            kind: 'ok',
            result: {
              term: of.term,
              leader: of.loyal.get(node) ?? (of.alone.has(node) ? null : of.leader),
              role: of.learners.has(node) ? 'learner' : 'voter',
              lastIndex: 9,
              configuration: null,
              version: '1',
              spoken: null,
            },
          }),
        );
      }),
  }));
}

/** Samples a sequence of cluster changes, each with its duration. */
async function sampled(
  story: readonly (readonly [(of: World) => void, number])[],
): Promise<{ samples: readonly QuorumSample[]; from: number }> {
  const clock = new FakeClock();
  const from = clock.now();
  const of = world();
  const sampler = new Sampler(probes(clock, of), clock);
  for (const [happens, ms] of story) {
    happens(of);
    await clock.pass(ms);
  }
  const stopped = sampler.stop();
  await clock.pass(2_000);
  expect(clock.timers).toBe(0);
  return { samples: await stopped, from };
}

const nothing = (): void => undefined;

async function summary(
  story: readonly (readonly [(of: World) => void, number])[],
  replacements: readonly { node: string; from: number; to: number }[] = [],
): Promise<NonNullable<ReturnType<typeof summariseQuorum>>> {
  const { samples, from } = await sampled(story);
  const moved = replacements.map((one) => ({ node: one.node, from: from + one.from, to: from + one.to }));
  const seen = summariseQuorum(samples, { nodes, everyMs: 100, replacements: moved });
  if (seen === null) throw new Error('there are samples');
  return seen;
}

describe('the sampler', () => {
  test('queries every member ten times a second, whether or not the others respond', async () => {
    const { samples } = await sampled([[(of) => of.down.add('kv-2'), 5_000]]);
    for (const node of nodes) expect(samples.filter((one) => one.node === node)).toHaveLength(51);
    // The first query was sent before the member went down.
    const [first, ...rest] = samples.filter(({ node }) => node === 'kv-2').map(({ answer }) => answer.kind);
    expect([first, ...new Set(rest)]).toEqual(['answered', 'silent']);
  });

  test('does not mistake its own stall for an unreachable member', async () => {
    const clock = new FakeClock();
    const quorumProbe: QuorumProbe = {
      node: 'kv-1',
      look: (signal) =>
        new Promise((resolve) => {
          signal.addEventListener('abort', () => resolve({ kind: 'unknown', because: 'given up' }));
        }),
    };
    const sampler = new Sampler([quorumProbe], clock);
    await clock.pass(300);
    await clock.sleepThrough(1_800);
    await clock.pass(2_000);
    const stopped = sampler.stop();
    await clock.pass(2_000);
    const kinds = (await stopped).map(({ answer }) => answer.kind);
    // The first four queries overlapped the sampler's stall and count as not sampled; the later ones timed out normally.
    expect(kinds.slice(0, 4)).toEqual(Array.from({ length: 4 }, () => 'not-sampled'));
    expect(new Set(kinds.slice(4))).toEqual(new Set(['silent']));
  });

  test('stops at its maximum number of samples', async () => {
    const clock = new FakeClock();
    const sampler = new Sampler(probes(clock, world()), clock, {
      everyMs: 100,
      deadlineMs: 500,
      mostSamples: 30,
    });
    await clock.pass(60_000);
    expect(clock.timers).toBe(0);
    expect(await sampler.stop()).toHaveLength(30);
  });
});

describe('a summary of samples', () => {
  test('of a steady cluster shows no absence, one leader and no term begun', async () => {
    const seen = await summary([[nothing, 10_000]]);
    expect(seen).toMatchObject({ leaderChanges: 0, termIncrements: 0, fewestVoters: { voters: 3 } });
    expect(seen.nodes.map(({ outMs }) => outMs)).toEqual([0, 0, 0]);
    expect(seen.reigns).toMatchObject([{ leader: 'kv-3', term: 4 }]);
  });

  test('measures an absence from the last answer as a voter to the next', async () => {
    const seen = await summary([
      [nothing, 2_050],
      [(of) => of.down.add('kv-2'), 3_000],
      [(of) => of.down.delete('kv-2'), 3_000],
    ]);
    const [, absent] = seen.nodes;
    expect(absent?.outMs).toBeGreaterThanOrEqual(3_000);
    expect(absent?.outMs).toBeLessThanOrEqual(3_250);
    expect(seen.fewestVoters.voters).toBe(2);
    expect(seen.voters.map(({ voters }) => voters)).toEqual([3, 2, 3]);
  });

  test('does not take one lost answer for an absence', async () => {
    const seen = await summary([
      [nothing, 2_050],
      [(of) => of.down.add('kv-2'), 100],
      [(of) => of.down.delete('kv-2'), 3_000],
    ]);
    expect(seen.nodes.map(({ outMs }) => outMs)).toEqual([0, 0, 0]);
  });

  test('counts a learner as out', async () => {
    const seen = await summary([
      [nothing, 1_000],
      [(of) => of.learners.add('kv-1'), 1_000],
      [(of) => of.learners.clear(), 1_000],
    ]);
    expect(seen.nodes[0]?.outMs).toBeGreaterThanOrEqual(1_000);
  });

  test('counts a member without a leader as out after a second, if another member leads', async () => {
    const cutOff = (ms: number): Promise<{ nodes: readonly { outMs: number }[] }> =>
      summary([
        [nothing, 1_000],
        [(of) => of.alone.add('kv-1'), ms],
        [(of) => of.alone.clear(), 2_000],
      ]);
    expect((await cutOff(3_000)).nodes[0]?.outMs).toBeGreaterThanOrEqual(3_000);
    expect((await cutOff(500)).nodes[0]?.outMs).toBe(0);
  });

  test('counts voters as present during an election, and counts the term and the leader change', async () => {
    const seen = await summary([
      [nothing, 2_000],
      [(of) => void (of.down.add('kv-3'), (of.leader = null)), 1_500],
      [(of) => void ((of.leader = 'kv-1'), (of.term = 5)), 1_500],
      [(of) => of.down.clear(), 1_000],
    ]);
    expect(seen).toMatchObject({ leaderChanges: 1, termIncrements: 1, fewestVoters: { voters: 2 } });
    expect(seen.reigns).toMatchObject([
      { leader: 'kv-3', term: 4 },
      { leader: 'kv-1', term: 5 },
    ]);
  });

  test('counts a voter as present while another still names the dead leader', async () => {
    const seen = await summary([
      [nothing, 1_000],
      [(of) => void (of.down.add('kv-3'), of.loyal.set('kv-1', 'kv-3'), (of.leader = null)), 2_000],
      [(of) => void (of.loyal.clear(), (of.leader = 'kv-1'), (of.term = 5)), 1_000],
    ]);
    expect(seen.nodes.map(({ outMs }) => outMs > 0)).toEqual([false, false, true]);
  });

  test('counts terms, not only changes of leader: the same node may be elected again and again', async () => {
    const seen = await summary(
      [
        [nothing, 1_000],
        [(of) => void (of.term = 5), 1_000],
        [(of) => void (of.term = 7), 1_000],
        [(of) => void Object.assign(of, { term: 8, leader: 'kv-2' }), 1_000],
      ],
      [
        { node: 'kv-1', from: 500, to: 2_500 },
        { node: 'kv-2', from: 2_600, to: 3_900 },
      ],
    );
    expect(seen).toMatchObject({ leaderChanges: 1, termIncrements: 4 });
    expect(seen.nodes.map(({ termIncrements }) => termIncrements)).toEqual([3, 1, null]);
    expect(seen.nodes.map((node) => node.leaderChanges)).toEqual([0, 1, null]);
  });

  test('is null without samples', () => {
    expect(summariseQuorum([], { nodes, everyMs: 100, replacements: [] })).toBeNull();
  });
});

import type { MemberSeen } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { moveOneByOne, type MoveSteps } from './move-one-by-one.js';

const all = ['a', 'b', 'c'];

/** A cluster whose clock runs with its looks, and what happened to it. `answers`: what a member says at a moment (ms). */
function cluster(answers: (node: string, at: number, moved: readonly string[]) => string) {
  const moved: string[] = [];
  const movedAt: number[] = [];
  let now = 0;
  const seen = (node: string): MemberSeen => {
    const says = answers(node, now, moved);
    const answer =
      says === 'silent'
        ? { kind: 'silent', because: 'refused' }
        : {
            kind: 'answered',
            healthy: says !== 'ill',
            member: says === 'untold' ? undefined : says,
            ...(says === 'behind' ? { waitsFor: ['hints'] } : {}),
            ...(says === 'unseen' ? { sees: ['b', 'c'] } : {}),
          };
    return { node, at: now, answer } as MemberSeen;
  };
  const turns = {
    all,
    look: {
      clock: { now: () => now, sleep: (ms: number) => Promise.resolve(void (now += ms)) },
      driver: { look: (nodes: readonly string[]) => Promise.resolve({ members: nodes.map(seen) }) },
    },
    still: () => Promise.resolve(),
    stop: new AbortController().signal,
    move: (node: string) => {
      moved.push(node);
      movedAt.push(now);
      return Promise.resolve();
    },
  } as unknown as MoveSteps;
  return { turns, moved, movedAt };
}

const own = (node: string): string => `member-${node}`;

test('data moves in the given order, and every member is waited for', async () => {
  const { turns, moved, movedAt } = cluster((node, at, done) =>
    done.at(-1) === node && at < done.length * 10_000 ? 'silent' : own(node),
  );
  await moveOneByOne(['b', 'c', 'a'], turns);
  expect(moved).toEqual(['b', 'c', 'a']);
  // Each was out until the next ten seconds had passed, and was then seen healthy three times in a row.
  expect(movedAt[1]).toBeGreaterThanOrEqual(12_000);
  expect(movedAt[2]).toBeGreaterThanOrEqual(22_000);
});

// Safety rule: a second member that is out would cost a cluster of three its quorum.
test.each(['silent', 'ill', 'behind', 'unseen'])(
  'while a member is %s no other one is stopped',
  async (state) => {
    const { turns, moved } = cluster((node, _, done) => (done.includes(node) ? state : own(node)));
    await expect(moveOneByOne(['a', 'b'], turns)).rejects.toThrow('a are not healthy');
    expect(moved).toEqual(['a']);
  },
);

test('a member that was ill before anything moved keeps everybody where they are', async () => {
  const { turns, moved } = cluster((node) => (node === 'c' ? 'ill' : own(node)));
  await expect(moveOneByOne(['a'], turns)).rejects.toThrow('c are not healthy');
  expect(moved).toEqual([]);
});

// Safety rule: an empty member under an old name has forgotten what it promised.
test.each([['another'], ['untold']])('a member that comes back as %s ends the work', async (now) => {
  const { turns, moved } = cluster((node, _, done) => (done.includes(node) ? now : own(node)));
  await expect(moveOneByOne(['a', 'b'], turns)).rejects.toThrow('a came back as member');
  expect(moved).toEqual(['a']);
});

test('who does not tell its member before is not taken for the same afterwards', async () => {
  const { turns } = cluster(() => 'untold');
  await expect(moveOneByOne(['a'], turns)).rejects.toThrow('came back as member ?, and was ?');
});

// Safety rule: of two runners one stops members.
test('whoever has lost the lease stops nobody', async () => {
  const { turns, moved } = cluster(own);
  const lost = { ...turns, still: () => Promise.reject(new Error('somebody else is at work')) };
  await expect(moveOneByOne(['a'], lost)).rejects.toThrow('somebody else');
  expect(moved).toEqual([]);
});

test('members are watched for as long as the service needs to report pending writes', async () => {
  const { turns, movedAt } = cluster(own);
  await moveOneByOne(['a'], { ...turns, settleMs: 25_000 });
  expect(movedAt[0]).toBeGreaterThanOrEqual(25_000);
});

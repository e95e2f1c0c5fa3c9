import type { ObservedMember } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { moveOneByOne, type MoveSteps } from './move-one-by-one.js';

const all = ['a', 'b', 'c'];

/** A fake cluster whose clock advances with each observation, and a log of its moves. `answers` gives a member's state at a time (ms). */
function cluster(answers: (node: string, at: number, moved: readonly string[]) => string) {
  const moved: string[] = [];
  const movedAt: number[] = [];
  let now = 0;
  const seen = (node: string): ObservedMember => {
    const says = answers(node, now, moved);
    const answer =
      says === 'silent'
        ? { kind: 'silent', because: 'refused' }
        : {
            kind: 'answered',
            healthy: says !== 'ill',
            member: says === 'untold' ? undefined : says,
            ...(says === 'behind' ? { waitsFor: ['hints'] } : {}),
            ...(says === 'needed' ? { stopBlockers: ['it has the only copy'] } : {}),
            ...(says === 'sole' ? { downtime: [{ name: 'logs', because: 'it has no replica' }] } : {}),
            ...(says === 'unseen' ? { sees: ['b', 'c'] } : {}),
          };
    return { node, at: now, answer } as ObservedMember;
  };
  const turns = {
    all,
    observationPorts: {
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
  // Each member was down until the next multiple of ten seconds, and then passed three consecutive health checks.
  expect(movedAt[1]).toBeGreaterThanOrEqual(12_000);
  expect(movedAt[2]).toBeGreaterThanOrEqual(22_000);
});

test('a member that is not safe to stop keeps running', async () => {
  const { turns, moved } = cluster((node) => (node === 'b' ? 'needed' : own(node)));
  await expect(moveOneByOne(all, turns)).rejects.toThrow('b is not safe to stop: it has the only copy');
  expect(moved).toEqual(['a']);
});

// Safety rule: with a second member down, a cluster of three loses its quorum.
test.each(['silent', 'ill', 'behind', 'unseen'])(
  'while a member is %s no other one is stopped',
  async (state) => {
    const { turns, moved } = cluster((node, _, done) => (done.includes(node) ? state : own(node)));
    await expect(moveOneByOne(['a', 'b'], turns)).rejects.toThrow('a is not healthy');
    expect(moved).toEqual(['a']);
  },
);

test('nothing is moved if a member is unhealthy at the start', async () => {
  const { turns, moved } = cluster((node) => (node === 'c' ? 'ill' : own(node)));
  await expect(moveOneByOne(['a'], turns)).rejects.toThrow('c is not healthy');
  expect(moved).toEqual([]);
});

// Safety rule: a member that returns empty under its old name has lost its Raft votes and log.
test.each([['another'], ['untold']])('a member that returns as %s stops the move', async (now) => {
  const { turns, moved } = cluster((node, _, done) => (done.includes(node) ? now : own(node)));
  await expect(moveOneByOne(['a', 'b'], turns)).rejects.toThrow('a restarted with the member ID');
  expect(moved).toEqual(['a']);
});

test('a member whose identity was unknown before the move does not count as unchanged', async () => {
  const { turns } = cluster(() => 'untold');
  await expect(moveOneByOne(['a'], turns)).rejects.toThrow('restarted with the member ID ? instead of ?');
});

test('a service that declares no member id has all its data moved', async () => {
  const { turns, moved } = cluster(() => 'untold');
  await moveOneByOne(all, { ...turns, lacksMemberId: true });
  expect(moved).toEqual(all);
});

test('downtime of the last member is refused before the first one is stopped, unless it is accepted', async () => {
  const { turns, moved } = cluster((node) => (node === 'c' ? 'sole' : own(node)));
  await expect(moveOneByOne(all, turns)).rejects.toMatchObject({ reasons: ['downtime-not-accepted'] });
  expect(moved).toEqual([]);
  await moveOneByOne(all, { ...turns, acceptedDowntime: ['logs'] });
  expect(moved).toEqual(all);
});

test('state at risk is refused before the first member is stopped, unless its loss is accepted', async () => {
  const { turns, moved } = cluster(own);
  const atRisk = [{ name: 'feed', says: 'The slot feed is lost.' }];
  const observe = async (nodes: readonly string[]) => ({
    ...(await turns.observationPorts.driver.look(nodes)),
    atRisk,
  });
  const risky = { ...turns, observationPorts: { ...turns.observationPorts, driver: { look: observe } } };
  await expect(moveOneByOne(all, risky)).rejects.toMatchObject({ reasons: ['state-at-risk'] });
  expect(moved).toEqual([]);
  await moveOneByOne(all, { ...risky, acceptedLosses: ['feed'] });
  expect(moved).toEqual(all);
});

// Safety rule: only the process that holds the lease may stop members.
test('a runner that has lost the lease stops no member', async () => {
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

import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import type { Dial } from '@moult/service';
import { dialAnyMember, dialMember, findLeaderPosition } from './dial-member.js';

const taking = (): Dial => vi.fn(() => Promise.resolve(new PassThrough()));
const refusing = (because: string): Dial => vi.fn(() => Promise.reject(new Error(because)));

test('a member is looked up again only after a connection fails', async () => {
  let machine = 'old';
  const old = vi.fn<Dial>(() =>
    machine === 'old' ? Promise.resolve(new PassThrough()) : Promise.reject(new Error('gone')),
  );
  const find = vi.fn(() => Promise.resolve(machine === 'old' ? old : taking()));
  const way = dialMember(find);
  await way();
  await way();
  expect(find).toHaveBeenCalledTimes(1);
  machine = 'new';
  await way();
  await way();
  expect(find).toHaveBeenCalledTimes(2);
});

test('a connection that never completes times out, and is closed if it arrives late', async () => {
  vi.useFakeTimers();
  try {
    const late = new PassThrough();
    let answer = (): void => undefined;
    const frozen: Dial = () => new Promise((resolve) => (answer = () => resolve(late)));
    const failed = expect(dialMember(() => Promise.resolve(frozen))()).rejects.toThrow('does not answer');
    await vi.advanceTimersByTimeAsync(5_000);
    await failed;
    answer();
    await vi.advanceTimersByTimeAsync(0);
    expect(late.destroyed).toBe(true);
  } finally {
    vi.useRealTimers();
  }
});

test('a single address connects to a reachable member, and stays with it', async () => {
  const [away, there, other] = [refusing('consul-1 is replaced'), taking(), taking()];
  const way = dialAnyMember([away, there, other]);
  await way();
  await way();
  expect(away).toHaveBeenCalledTimes(1);
  expect(there).toHaveBeenCalledTimes(2);
  expect(other).not.toHaveBeenCalled();
});

test('where no member answers each reason is named once', async () => {
  await expect(dialAnyMember([refusing('refused'), refusing('gone'), refusing('refused')])()).rejects.toThrow(
    /^no member accepts a connection: refused; gone$/,
  );
});

test('of two members that claim to lead, the one in the higher term is the leader', async () => {
  const position = (...claims: (readonly [leader: string, term: number])[]) => {
    const members = claims.map(([leader, term], at) => ({
      node: `n${String(at)}`,
      answer: { kind: 'answered', leader, term },
    }));
    return findLeaderPosition({ look: () => Promise.resolve({ members } as never) }, []);
  };
  expect(await position(['n0', 4], ['n2', 5], ['n2', 5])).toBe(2);
  expect(await position(['n0', 6], ['n0', 6], ['n2', 5])).toBe(0);
  expect(await position(['n1', 4], ['n0', 4])).toBe(-1);
});

import type { FinalReads } from '@moult/history-checker/internal';
import type { Answer, Found, KvTarget } from '@moult/service';
import { sleepOn, type TrafficClock } from './clock.js';
import { runWithDeadline } from './within.js';

/** Every member's final values, or the first read that failed. */
export type ReadBack =
  | { readonly kind: 'read'; readonly members: FinalReads }
  | {
      readonly kind: 'unreadable';
      readonly member: string;
      readonly key: string;
      readonly because: string;
    };

/** How long reading may take. Times in milliseconds. */
export interface ReadBackLimits {
  readonly clock: TrafficClock;
  readonly deadlineMs: number;
  /** The total time that members may take to catch up with the cluster. */
  readonly catchUpMs: number;
}

/** Retry interval for a lagging member (ms). A follower learns of a commit within 100 ms. */
const againMs = 100;

/** A single read may be lost, so a member counts as unreadable only after three failed tries. */
const mostTries = 3;

/**
 * Reads every key from each member's local data after the traffic has stopped. Followers learn of commits slightly after clients do, so a
 * lagging member is read again until the time is up. If any member cannot be read, the whole result is unreadable: unchecked data must not
 * count as intact.
 */
export async function readBack(
  targets: readonly KvTarget[],
  keys: readonly string[],
  limits: ReadBackLimits,
): Promise<ReadBack> {
  const end = limits.clock.now() + limits.catchUpMs;
  const members = new Map(targets.map(({ member }) => [member, new Map<string, Held>()]));
  for (const [index, key] of keys.entries()) {
    // Rotate the consistent reads, so that they do not depend on a single member.
    const speaker = targets[index % targets.length];
    if (speaker === undefined) throw new Error('there is no member to read from');
    const cluster = await readWithRetry(speaker, key, 'consistent', limits);
    if (cluster.kind !== 'ok') return unreadable(speaker, key, cluster.because);
    for (const target of targets) {
      const own = await waitUntilCaughtUp(target, key, { version: cluster.result.version, end, limits });
      if (own.kind !== 'ok') return unreadable(target, key, own.because);
      const { value, version } = own.result;
      if (value !== null) members.get(target.member)?.set(key, toHeld(value, version));
    }
  }
  return { kind: 'read', members };
}

interface Held {
  readonly value: string;
  readonly index?: number;
}

/** A store without revisions reports 0 for every value, which must not read as two values at one index. */
function toHeld(value: string, version: number): Held {
  return version === 0 ? { value } : { value, index: version };
}

function unreadable({ member }: KvTarget, key: string, because: string): ReadBack {
  return { kind: 'unreadable', member, key, because };
}

async function waitUntilCaughtUp(
  target: KvTarget,
  key: string,
  {
    version,
    end,
    limits,
  }: { readonly version: number; readonly end: number; readonly limits: ReadBackLimits },
): Promise<Answer<Found>> {
  for (;;) {
    const own = await readWithRetry(target, key, 'own', limits);
    if (own.kind !== 'ok' || own.result.version >= version || limits.clock.now() >= end) return own;
    await sleepOn(limits.clock, againMs);
  }
}

async function readWithRetry(
  target: KvTarget,
  key: string,
  whose: 'consistent' | 'own',
  { clock, deadlineMs }: ReadBackLimits,
): Promise<Answer<Found>> {
  for (let tries = 1; ; tries += 1) {
    const answer = await runWithDeadline(clock, deadlineMs, (signal) => target.get(key, whose, signal));
    if (answer.kind === 'ok' || tries === mostTries) return answer;
  }
}

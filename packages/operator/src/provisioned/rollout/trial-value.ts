import type { PollOptions } from '@moult/aws';
import type { Clock } from '@moult/rolling-upgrade';
import { lastAnswer } from '../../program/last-answer.js';
import type { ClusterValues } from '../../rollout/members.js';

/**
 * How long (ms) the members are given. On a busy host a machine lets its operator in seconds after it was asked, and an
 * election stands between a write and its answer for as long as it takes.
 */
const limitMs = 45_000;

/** At most so long between two attempts (ms). */
const againMs = 500;

/** By whose time it is tried again, and what ends that early: nothing is in hand then that has to be finished. */
export interface Patience {
  readonly clock: Clock;
  readonly stop: AbortSignal;
}

/**
 * Writes values, again until the members have taken them: the same values twice are what they are once. Rejects with
 * what stood in the way when the time is over.
 */
export async function writeUntilTaken(
  members: Pick<ClusterValues, 'write'>,
  values: ReadonlyMap<string, string>,
  patience: Patience,
): Promise<void> {
  await lastAnswer(
    () => members.write(values),
    () => true,
    patiently(patience),
  );
}

/** Reads values on every member, again until all are there. Gives what is still missing when the time is over. */
export async function readUntilThere(
  members: Pick<ClusterValues, 'missing'>,
  values: ReadonlyMap<string, string>,
  patience: Patience,
): Promise<readonly string[]> {
  return await lastAnswer(
    () => members.missing(values),
    (missing) => missing.length === 0,
    patiently(patience),
  );
}

/** A member that cannot be asked, or refuses a write during an election, is asked again. */
function patiently({ clock, stop }: Patience): PollOptions {
  return {
    what: 'a value on every member',
    everyMs: againMs,
    deadlineMs: limitMs,
    signal: stop,
    isFatal: () => false,
    now: () => clock.now(),
    sleep: (ms) => clock.sleep(ms),
  };
}

import type { PollOptions } from '@moult/aws/internal';
import type { Clock } from '@moult/rolling-upgrade/internal';
import { pollForLastAnswer } from '../../account/last-answer.js';
import type { ClusterValues } from '../../rollout/members.js';

/** How long (ms) a test write or read is retried. On a busy host an SSH login takes seconds, and an election delays a write until it ends. */
const limitMs = 45_000;

/** Maximum delay between attempts (ms). */
const againMs = 500;

/** The clock for retrying test writes and reads, and a signal that stops the retries, which is safe at any time. */
export interface RetryControl {
  readonly clock: Clock;
  readonly stop: AbortSignal;
}

/** Writes values, retrying until the members accept them. The writes are idempotent. Rejects with the last error on timeout. */
export async function writeWithRetry(
  members: Pick<ClusterValues, 'write'>,
  values: ReadonlyMap<string, string>,
  polling: RetryControl,
): Promise<void> {
  await pollForLastAnswer(
    () => members.write(values),
    () => true,
    retryOptions(polling),
  );
}

/** Reads values on every member, retrying until all are present. Returns those still missing on timeout. */
export async function readWithRetry(
  members: Pick<ClusterValues, 'missing'>,
  values: ReadonlyMap<string, string>,
  polling: RetryControl,
): Promise<readonly string[]> {
  return await pollForLastAnswer(
    () => members.missing(values),
    (missing) => missing.length === 0,
    retryOptions(polling),
  );
}

/** Retries a member that is unreachable or rejects a write during an election. */
function retryOptions({ clock, stop }: RetryControl): PollOptions {
  return {
    what: 'a test value to be readable on every member',
    everyMs: againMs,
    deadlineMs: limitMs,
    signal: stop,
    isFatal: () => false,
    now: () => clock.now(),
    sleep: (ms) => clock.sleep(ms),
  };
}

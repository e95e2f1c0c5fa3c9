import type { Call, Outcome } from '@moult/rolling-upgrade/internal';
import { linkedSignal } from '../ask/linked-signal.js';
import type { CallOptions } from '../ask/within-deadline.js';
import type { DriverContext } from './options.js';
import { leaseEnded } from './outcome.js';

/** The limits of one call: its deadline, its abort signal and the check of the run's lease. */
export interface Limits extends CallOptions, Pick<Call, 'isUrgent'> {
  readonly signal: AbortSignal;
  readonly beforeSend: () => void;
}

/** How a service's leader is found, and what its errors mean. */
export interface LeaderRules<Leader> {
  readonly find: (signal: AbortSignal) => Promise<Leader | null>;
  readonly outcomeOf: (error: unknown) => Outcome;
}

/**
 * Finds the leader and runs an action on it, within the call's deadline and the run's lease. The lease is checked again before every
 * request, because a frozen process may wake up after it has expired.
 */
export async function runAtLeader<Leader>(
  context: Pick<DriverContext<unknown>, 'now' | 'callMs'>,
  { notAfter, isUrgent }: Call,
  { find, outcomeOf }: LeaderRules<Leader>,
  act: (leader: Leader, more: Limits) => Promise<Outcome>,
): Promise<Outcome> {
  const left = notAfter - context.now();
  if (left <= 0) return outcomeOf(leaseEnded);
  const { signal, release } = linkedSignal(undefined, Math.min(context.callMs, left));
  const beforeSend = (): void => {
    if (context.now() >= notAfter) throw leaseEnded;
  };
  try {
    const leader = await find(signal);
    if (leader === null) return { kind: 'again', because: 'no member reports being the leader' };
    return await act(leader, {
      signal,
      beforeSend,
      deadlineMs: context.callMs,
      ...(isUrgent && { isUrgent }),
    });
  } catch (error) {
    return outcomeOf(error);
  } finally {
    release();
  }
}

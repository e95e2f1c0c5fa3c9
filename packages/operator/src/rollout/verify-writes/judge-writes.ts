import type { Operation } from '@moult/history-checker/internal';
import { type Check, intervalsOf, type ReportParts } from '@moult/report/internal';
import type { Entry, Plan } from '@moult/rolling-upgrade/internal';
import { clientsActiveCheck } from '../traffic/clients-active.js';
import { dataChecks } from '../traffic/data-checks.js';
import type { ReadBack } from '../traffic/read-back.js';
import { summariseTraffic } from '../traffic/summary.js';
import type { TrafficRecord } from '../traffic/traffic.js';

/** The observations of the clients of one command. */
export interface WriteEvidence {
  readonly record: TrafficRecord;
  /** The traffic's operations, and the writes before it. */
  readonly operations: readonly Operation[];
  readonly held: ReadBack;
  /** When the run ended, by the clients' clock. */
  readonly endedAt: number;
  /** Whether an earlier command began the run. */
  readonly isResumed: boolean;
  /** The longest time without an acknowledged write that passes (ms). */
  readonly maxGapMs: number;
  /** Why keys may remain; null if all were deleted. */
  readonly whyKeysRemain: string | null;
}

/** The write pause (ms) that always passes. The clients share their process and their SSH sessions with the run, which can delay them. */
const basePauseMs = 5_000;

/** Followers notice a stopped leader within two election timeouts, and the third is for the election. */
const timeoutsPerElection = 3;

/** The longest time without an acknowledged write that passes (ms), without the round trips. Pure. */
export function chooseMaxGapMs({ strategy, service }: Pick<Plan, 'service' | 'strategy'>): number {
  const { leadership, electionTimeoutMs = 0 } = service;
  // In a group, a transfer may be a step-down, which an election follows.
  return (
    basePauseMs +
    (leadership === 'election' || strategy === 'group' ? timeoutsPerElection * electionTimeoutMs : 0)
  );
}

/** Turns the clients' observations into the traffic and the checks of a report. Pure. */
export function judgeWrites(
  { record, operations, held, endedAt, isResumed, maxGapMs, whyKeysRemain }: WriteEvidence,
  entries: readonly Entry[],
): Pick<ReportParts, 'checks' | 'traffic'> {
  return {
    traffic: summariseTraffic(record, { maxGapMs, intervals: intervalsOf(entries) }),
    checks: [
      ...dataChecks(operations, held),
      // Safety rule: a run that was watched only in part never passes, and so leaves no record.
      checkUnless(
        'clients sent traffic from the start of the run',
        isResumed ? 'an earlier command began the run' : null,
      ),
      clientsActiveCheck(record, [{ at: endedAt }]),
      checkUnless("the clients' keys were deleted", whyKeysRemain),
    ],
  };
}

function checkUnless(name: string, doubt: string | null): Check {
  return doubt === null ? { name, held: 'yes', evidence: '' } : { name, held: 'undecided', evidence: doubt };
}

import { isAcknowledgedWrite, type Operation } from '../history/operation.js';
import { type Gap, longestGaps, silences } from './gaps.js';
import { longestWindowMs, perSecond, type Second, type Thin, findLowTraffic } from './rate.js';
import { dueWrites, type Interval, type Schedule } from './schedule.js';

/** The write schedule and the downtime limit that availability is measured against. */
export interface AvailabilityRequest {
  readonly schedule: Schedule;
  /** The longest gap that is allowed, in milliseconds. */
  readonly maxGapMs: number;
  /** Concurrent activities, such as upgrade steps. A gap is attributed to the interval that covers most of it. */
  readonly intervals?: readonly Interval[];
}

/**
 * The availability verdict. With too little traffic, an outage cannot be distinguished from idle clients. `no-window` means that the
 * schedule has no writes or is longer than a day.
 */
type AvailabilityVerdict =
  | { readonly kind: 'within' }
  | { readonly kind: 'exceeded' }
  | { readonly kind: 'too-little-traffic'; readonly stretch: Thin }
  | { readonly kind: 'no-window' };

/** Write availability during the measurement window. */
export interface Availability {
  readonly verdict: AvailabilityVerdict;
  /** The longest time without an acknowledged write; the whole window if none was acknowledged. */
  readonly longestGap: Gap;
  /** The number of scheduled writes. */
  readonly due: number;
  /** Writes and compare-and-sets that were sent in the window. */
  readonly sent: number;
  readonly acknowledged: number;
  /** Compare-and-sets whose comparison failed: the request was served, but nothing was written. */
  readonly refused: number;
  /**
   * Acknowledged writes divided by scheduled writes (or sent writes, if more were sent). Refused compare-and-sets are excluded from both
   * numbers. Scheduled writes that were never sent count as failures.
   */
  readonly successRatio: number;
  /** The highest latency of an acknowledged write, measured from its scheduled time (or from its start, if that is not recorded). */
  readonly longestWaitMs: number;
  readonly seconds: readonly Second[];
}

/**
 * Measures write availability against the schedule. This avoids coordinated omission: a client that blocks on a response would otherwise
 * make an outage look shorter or rarer than it was.
 */
export function measureAvailability(
  operations: readonly Operation[],
  request: AvailabilityRequest,
): Availability {
  const { schedule, intervals = [] } = request;
  const writes = operations.filter(({ kind }) => kind !== 'read');
  const inWindow = writes.filter(({ start }) => start >= schedule.from && start < schedule.to);
  const acknowledged = inWindow.filter(isAcknowledgedWrite);
  const refused = inWindow.filter((write) => write.outcome === 'ok').length - acknowledged.length;
  const due = dueWrites(schedule);
  const acknowledgedAt = writes.filter(isAcknowledgedWrite).map(({ end }) => end);
  const [gap] = longestGaps(silences(writes, schedule), 1, intervals);
  if (gap === undefined) throw new Error('every window has a silence');
  const sane = due > 0 && Number.isFinite(due) && schedule.to - schedule.from <= longestWindowMs;
  const sentAt = inWindow.map(({ start }) => start);
  const seconds = sane ? perSecond(schedule, sentAt, acknowledgedAt) : [];
  const asked = Math.max(due, inWindow.length) - refused;
  return {
    verdict: sane ? judge(request, gap, seconds) : { kind: 'no-window' },
    longestGap: gap,
    due,
    sent: inWindow.length,
    acknowledged: acknowledged.length,
    refused,
    successRatio: asked > 0 ? acknowledged.length / asked : 0,
    longestWaitMs: acknowledged.reduce(
      (most, { due, start, end }) => Math.max(most, end - (due ?? start)),
      0,
    ),
    seconds,
  };
}

function judge(
  { schedule, maxGapMs }: AvailabilityRequest,
  gap: Gap,
  seconds: readonly Second[],
): AvailabilityVerdict {
  const stretch = findLowTraffic(seconds, schedule.minimumPerSecond, maxGapMs);
  if (stretch !== undefined) return { kind: 'too-little-traffic', stretch };
  return { kind: gap.ms > maxGapMs ? 'exceeded' : 'within' };
}

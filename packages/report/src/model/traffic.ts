import { z } from 'zod';
import { count, length, stretch, type Stretch } from './instants.js';

/** A write pause (a time without an acknowledged write), and the steps that overlap it, longest overlap first. */
export interface TrafficGap extends Stretch {
  readonly ms: number;
  readonly during: readonly { readonly name: string; readonly ms: number }[];
}

/** The write outcomes in one short time span. Latencies are in milliseconds, and null if no write was acknowledged. */
export interface TrafficBucket extends Stretch {
  readonly sent: number;
  readonly acknowledged: number;
  readonly failed: number;
  readonly unknown: number;
  readonly p50: number | null;
  readonly p99: number | null;
}

/** Counts of one kind of traffic. */
export interface TrafficCounts {
  readonly sent: number;
  readonly acknowledged: number;
  /** Operations that certainly had no effect. */
  readonly failed: number;
  /** Operations that may have taken effect, or still may. */
  readonly unknown: number;
}

/** The writes that got a definite answer: acknowledged, or refused because the comparison of a compare-and-set did not match. */
export function answered({ sent, failed, unknown }: TrafficCounts): number {
  return sent - failed - unknown;
}

/** The writes of one client group: those that use every member, or those that avoid members being replaced. */
export interface TrafficGroup extends TrafficCounts {
  readonly name: string;
  readonly longestGapMs: number;
}

/** Latency percentiles of acknowledged writes (ms), measured from their scheduled time. */
export interface Latencies {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
}

/** Whether the longest write pause is within the limit, or why it could not be measured. */
export type TrafficVerdict =
  | { readonly kind: 'within' | 'exceeded' | 'no-window' }
  | {
      readonly kind: 'too-little-traffic';
      readonly from: number;
      readonly to: number;
      readonly sent: number;
    };

/** The clients' view of the cluster during the upgrade. Timestamps use the journal's clock. */
export interface ObservedTraffic extends Stretch {
  readonly verdict: TrafficVerdict;
  /** The interval between scheduled writes (ms), regardless of the outcome of earlier ones. */
  readonly everyMs: number;
  readonly minimumPerSecond: number;
  readonly maxGapMs: number;
  /** The number of scheduled writes. */
  readonly due: number;
  readonly writes: TrafficCounts;
  /** Compare-and-sets that were served but refused, and wrote nothing. */
  readonly refused: number;
  readonly reads: TrafficCounts;
  /** Acknowledged writes per second over the window. */
  readonly perSecond: number;
  /** The ratio of acknowledged to scheduled writes, from 0 to 1. Refused compare-and-sets are excluded. */
  readonly successRatio: number;
  readonly latency: Latencies | null;
  /** The longest write pauses, longest first. Never empty. */
  readonly gaps: readonly TrafficGap[];
  readonly groups: readonly TrafficGroup[];
  readonly series: readonly TrafficBucket[];
}

const counts = { sent: count, acknowledged: count, failed: count, unknown: count };
const countsSchema: z.ZodType<TrafficCounts> = z.strictObject(counts);
const latency = length.nullable();

/** Validates a {@link ObservedTraffic}. */
export const trafficSchema: z.ZodType<ObservedTraffic> = z.strictObject({
  ...stretch,
  verdict: z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.enum(['within', 'exceeded', 'no-window']) }),
    z.strictObject({ kind: z.literal('too-little-traffic'), ...stretch, sent: count }),
  ]),
  everyMs: length,
  minimumPerSecond: length,
  maxGapMs: length,
  due: count,
  writes: countsSchema,
  refused: count,
  reads: countsSchema,
  perSecond: length,
  successRatio: z.number().min(0).max(1),
  latency: z.strictObject({ p50: length, p90: length, p99: length, p999: length, max: length }).nullable(),
  gaps: z
    .array(
      z.strictObject({
        ...stretch,
        ms: length,
        during: z.array(z.strictObject({ name: z.string(), ms: length })),
      }),
    )
    .min(1),
  groups: z.array(z.strictObject({ name: z.string(), ...counts, longestGapMs: length })),
  series: z.array(z.strictObject({ ...stretch, ...counts, p50: latency, p99: latency })),
});

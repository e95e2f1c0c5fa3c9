import { z } from 'zod';
import { type Changed, changedSchema } from './change.js';
import { type Environment, environmentSchema } from './environment.js';
import { type Gate, gateSchema } from './gate.js';
import { stretch, type Stretch } from './instants.js';
import { loadSchema, type ObservedLoad } from './load.js';
import { type NodeRow, nodeRowSchema } from './node-row.js';
import { type Observed, observedSchema } from './observed.js';
import { type PlanShape, planShapeSchema } from './plan-shape.js';
import { type ObservedQuorum, quorumSchema } from './quorum.js';
import { type RunCheck, runCheckSchema } from './run-check.js';
import { type Timeline, timelineSchema } from './timeline.js';
import { type Stop, stopSchema } from './stop.js';
import { type ObservedTraffic, trafficSchema } from './traffic.js';
import { type Check, checkSchema, type ReportVerdict, verdictSchema } from './verdict.js';

/** The version of the document this package writes and reads. */
export const reportVersion = 2;

/** The complete report of one run. Timestamps are epoch milliseconds, and durations are milliseconds. */
export interface RunReport {
  readonly schema: typeof reportVersion;
  /** The run's id within its cluster. */
  readonly run: string;
  /** The time span from the first recorded event to the last. */
  readonly window: Stretch;
  readonly verdict: ReportVerdict;
  /** Null unless the run is halted. */
  readonly stop: Stop | null;
  readonly changed: Changed;
  readonly plan: PlanShape;
  readonly timeline: Timeline;
  readonly gates: readonly Gate[];
  readonly nodes: readonly NodeRow[];
  readonly checks: readonly Check[];
  /** The checks between nodes. Omitted if the run had none. */
  readonly runChecks?: readonly RunCheck[];
  /** Omitted in a rehearsal's report. */
  readonly observed?: Observed;
  /** Null if there was no client traffic, as in most upgrades outside a rehearsal. */
  readonly traffic: ObservedTraffic | null;
  /** Present only in a rehearsal with `--load heavy`. */
  readonly load?: ObservedLoad;
  /** Null if the members were not sampled. */
  readonly quorum: ObservedQuorum | null;
  readonly environment: Environment;
}

/** Validates a {@link RunReport}. Unknown fields are rejected, because a misspelt one would be silently ignored. */
export const runReportSchema: z.ZodType<RunReport> = z.strictObject({
  schema: z.literal(reportVersion),
  run: z.string().min(1),
  window: z.strictObject(stretch),
  verdict: verdictSchema,
  stop: stopSchema.nullable(),
  changed: changedSchema,
  plan: planShapeSchema,
  timeline: timelineSchema,
  gates: z.array(gateSchema),
  nodes: z.array(nodeRowSchema),
  checks: z.array(checkSchema),
  runChecks: z.array(runCheckSchema).exactOptional(),
  observed: observedSchema.exactOptional(),
  traffic: trafficSchema.nullable(),
  load: loadSchema.exactOptional(),
  quorum: quorumSchema.nullable(),
  environment: environmentSchema,
});

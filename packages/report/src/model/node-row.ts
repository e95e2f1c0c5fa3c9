import { z } from 'zod';
import { count, length } from './instants.js';

/** A value before and after the run; null if it was not observed or did not exist. */
export interface BeforeAfter {
  readonly before: string | null;
  readonly after: string | null;
}

/** One node's state before and after the run, and the cost of its replacement. */
export interface NodeRow {
  readonly node: string;
  readonly zone: string;
  readonly instance: BeforeAfter;
  readonly volume: BeforeAfter;
  readonly address: BeforeAfter;
  /** The member's own id, as the cluster reports it. */
  readonly nodeId: BeforeAfter;
  /** The version that the member itself reports. */
  readonly version: BeforeAfter;
  /** The time from the start of the node's first step to the end of its last; null if it was not replaced. */
  readonly replacedMs: number | null;
  /** How long the node was not a voter; null if the members were not sampled. */
  readonly outMs: number | null;
  /**
   * The number of election terms that started while this node was replaced; null if the members were not sampled or the node was not
   * replaced.
   */
  readonly termIncrements: number | null;
  /** The number of leader changes while this node was replaced; null if the members were not sampled or the node was not replaced. */
  readonly leaderChanges: number | null;
}

const beforeAfter: z.ZodType<BeforeAfter> = z.strictObject({
  before: z.string().nullable(),
  after: z.string().nullable(),
});

/** Validates a {@link NodeRow}. */
export const nodeRowSchema: z.ZodType<NodeRow> = z.strictObject({
  node: z.string(),
  zone: z.string(),
  instance: beforeAfter,
  volume: beforeAfter,
  address: beforeAfter,
  nodeId: beforeAfter,
  version: beforeAfter,
  replacedMs: length.nullable(),
  outMs: length.nullable(),
  termIncrements: count.nullable(),
  leaderChanges: count.nullable(),
});

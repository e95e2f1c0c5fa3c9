import { z } from 'zod';
import { instant, stretch, type Stretch } from './instants.js';

/** The phases of a node's replacement, in the order of the strategy `swap`. `cluster` is for cluster-wide steps. */
const phases = [
  'boot',
  'test',
  'prepare',
  'fence',
  'move',
  'start',
  'catch-up',
  'bake',
  'retire',
  'cluster',
] as const;

/** A kind of work on a node. */
export type Phase = (typeof phases)[number];

/** One step's time span in a row of the timeline chart. Its state is `open` if the journal ends during the step. */
export interface Span extends Stretch {
  readonly phase: Phase;
  readonly step: string;
  readonly attempt: number;
  readonly state: 'passed' | 'reopened' | 'halted' | 'open';
  /** The evidence with which the step passed, or the reason why it did not. */
  readonly says: string;
}

/** The steps of one node or, if `node` is null, of the whole cluster. */
export interface Lane {
  readonly node: string | null;
  readonly spans: readonly Span[];
}

/** A point on the timeline: an injected fault, an interruption or resume, or a takeover by another runner. */
export interface Mark {
  readonly at: number;
  readonly kind: 'fault' | 'halt' | 'pause' | 'resume' | 'abort' | 'runner';
  readonly node: string | null;
  readonly says: string;
}

/** The steps and marks of a run over time. */
export interface Timeline {
  readonly lanes: readonly Lane[];
  readonly marks: readonly Mark[];
}

/** Validates a {@link Timeline}. */
export const timelineSchema: z.ZodType<Timeline> = z.strictObject({
  lanes: z.array(
    z.strictObject({
      node: z.string().nullable(),
      spans: z.array(
        z.strictObject({
          ...stretch,
          phase: z.enum(phases),
          step: z.string(),
          attempt: z.int().positive(),
          state: z.enum(['passed', 'reopened', 'halted', 'open']),
          says: z.string(),
        }),
      ),
    }),
  ),
  marks: z.array(
    z.strictObject({
      at: instant,
      kind: z.enum(['fault', 'halt', 'pause', 'resume', 'abort', 'runner']),
      node: z.string().nullable(),
      says: z.string(),
    }),
  ),
});

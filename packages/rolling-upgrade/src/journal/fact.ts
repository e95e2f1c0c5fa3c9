import { z } from 'zod';
import { type CheckId, checkIdSchema, type PausingCheck, pausingCheckSchema } from '../model/check.js';
import { type Deadlines, deadlinesSchema } from '../model/settings.js';
import { type StepName, stepNames, type Subject } from '../model/step-name.js';
import { type Plan, planSchema } from '../plan/plan.js';
import { type Effect, effectSchema, type Result, resultSchema } from './effect.js';
import { type Halt, haltSchema } from './halt.js';

interface At {
  readonly subject: Subject;
  readonly step: StepName;
}

/** An event in a run's journal. Facts are only appended, never changed. */
export type Fact =
  | { readonly kind: 'plan-accepted'; readonly plan: Plan }
  | { readonly kind: 'runner-attached'; readonly epoch: number }
  | ({ readonly kind: 'step-started' } & At)
  | ({ readonly kind: 'effect-intended'; readonly attempt: number; readonly effect: Effect } & At)
  | ({ readonly kind: 'effect-done'; readonly attempt: number; readonly result: Result } & At)
  /** `result`: data observed when the step passed, which later steps and runs need. */
  | ({ readonly kind: 'step-passed'; readonly says: string; readonly result?: Result } & At)
  /**
   * A step must be repeated. With `retry`, the root volume replacement is retried from the snapshot that the plan names, instead of rolling
   * the node back.
   */
  | ({
      readonly kind: 'step-reopened';
      readonly attempt: number;
      readonly because: string;
      readonly retry?: 'by-snapshot';
    } & At)
  | { readonly kind: 'halted'; readonly halt: Halt }
  /**
   * A user-defined check returned a different result than before. Only a notification can be `failed`: any other failing check pauses the
   * run.
   */
  | {
      readonly kind: 'checked';
      readonly check: CheckId;
      readonly result: 'continue' | 'wait' | 'failed';
      readonly says: string;
    }
  /** `check` is absent if an operator paused the run. */
  | { readonly kind: 'paused'; readonly because: string; readonly check?: PausingCheck }
  | { readonly kind: 'resumed'; readonly because: string }
  | {
      readonly kind: 'deadlines-raised';
      readonly deadlinesMs: Deadlines;
      readonly memberMs?: number;
      readonly because: string;
    }
  | { readonly kind: 'aborted'; readonly because: string }
  | { readonly kind: 'finished'; readonly outcome: 'done' | 'aborted'; readonly left: readonly string[] };

/** One journal entry. `seq` starts at 0 and has no gaps; `id` lets a writer recognize its own entries. */
export interface Entry {
  readonly seq: number;
  readonly id: string;
  readonly at: number;
  readonly by: string;
  readonly fact: Fact;
}

const at = { subject: z.string().min(1), step: z.enum(stepNames) };
const attempt = z.int().positive();
const because = z.string().min(1);

const factSchema: z.ZodType<Fact> = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('plan-accepted'), plan: planSchema }),
  z.strictObject({ kind: z.literal('runner-attached'), epoch: z.int().positive() }),
  z.strictObject({ kind: z.literal('step-started'), ...at }),
  z.strictObject({ kind: z.literal('effect-intended'), ...at, attempt, effect: effectSchema }),
  z.strictObject({ kind: z.literal('effect-done'), ...at, attempt, result: resultSchema }),
  z.strictObject({
    kind: z.literal('step-passed'),
    ...at,
    says: z.string(),
    result: resultSchema.exactOptional(),
  }),
  z.strictObject({
    kind: z.literal('step-reopened'),
    ...at,
    attempt,
    because,
    retry: z.literal('by-snapshot').exactOptional(),
  }),
  z.strictObject({ kind: z.literal('halted'), halt: haltSchema }),
  z.strictObject({
    kind: z.literal('checked'),
    check: checkIdSchema,
    result: z.enum(['continue', 'wait', 'failed']),
    says: z.string(),
  }),
  z.strictObject({ kind: z.literal('paused'), because, check: pausingCheckSchema.exactOptional() }),
  z.strictObject({ kind: z.literal('resumed'), because }),
  z.strictObject({
    kind: z.literal('deadlines-raised'),
    deadlinesMs: deadlinesSchema,
    memberMs: z.int().positive().exactOptional(),
    because,
  }),
  z.strictObject({ kind: z.literal('aborted'), because }),
  z.strictObject({
    kind: z.literal('finished'),
    outcome: z.enum(['done', 'aborted']),
    left: z.array(z.string()),
  }),
]);

/** Validates an {@link Entry}. */
export const entrySchema: z.ZodType<Entry> = z.strictObject({
  seq: z.int().nonnegative(),
  id: z.string().min(1),
  at: z.number(),
  by: z.string().min(1),
  fact: factSchema,
});

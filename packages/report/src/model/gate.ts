import { z } from 'zod';
import { instant, length } from './instants.js';

/** A step that passed, with its evidence. */
export interface Gate {
  /** Null for a cluster-wide step. */
  readonly node: string | null;
  readonly step: string;
  /** When the step passed (epoch ms). */
  readonly at: number;
  readonly tookMs: number;
  /** The step's deadline, after which the run would have halted; null if the plan sets none. */
  readonly deadlineMs: number | null;
  readonly attempt: number;
  /** The measurements with which the step passed, one statement each. */
  readonly says: readonly string[];
}

/** Validates a {@link Gate}. */
export const gateSchema: z.ZodType<Gate> = z.strictObject({
  node: z.string().nullable(),
  step: z.string(),
  at: instant,
  tookMs: length,
  deadlineMs: length.nullable(),
  attempt: z.int().positive(),
  says: z.array(z.string()),
});

import { z } from 'zod';
import { instant } from './instants.js';

/** One result of a hook, an approval, an alarm or a maintenance window. */
export interface RunCheck {
  readonly at: number;
  readonly name: string;
  /** The point of the run, like `before-node`. */
  readonly point: string;
  /** Null at the points that concern the whole cluster. */
  readonly node: string | null;
  /** Only a notification is `failed`, which does not affect the run. */
  readonly result: 'continue' | 'wait' | 'failed' | 'paused';
  readonly says: string;
}

/** Validates a {@link RunCheck}. */
export const runCheckSchema: z.ZodType<RunCheck> = z.strictObject({
  at: instant,
  name: z.string(),
  point: z.string(),
  node: z.string().nullable(),
  result: z.enum(['continue', 'wait', 'failed', 'paused']),
  says: z.string(),
});

import { z } from 'zod';
import { instant } from './instants.js';

/** One result of a hook, an approval, an alarm or a maintenance window. */
export interface RunCheck {
  readonly at: number;
  readonly name: string;
  /** The point in the run at which the check ran, such as `before-node`. */
  readonly point: string;
  /** The node that was checked; null for a cluster-wide check. */
  readonly node: string | null;
  /** The check's outcome. `failed` occurs only for notifications, and does not affect the run. */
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

import { z } from 'zod';

/** The heavy load of a rehearsal, from its first acknowledged write until its end. */
export interface ObservedLoad {
  readonly unit: 'bytes' | 'writes';
  readonly aimPerSecond: number;
  /** The mean rate. Only acknowledged writes count. */
  readonly reachedPerSecond: number;
  /** Why the last failed write failed; null if none did. */
  readonly lastError: string | null;
}

/** Validates an {@link ObservedLoad}. */
export const loadSchema: z.ZodType<ObservedLoad> = z.strictObject({
  unit: z.enum(['bytes', 'writes']),
  aimPerSecond: z.number().positive(),
  reachedPerSecond: z.number().nonnegative(),
  lastError: z.string().nullable(),
});

import { z } from 'zod';

/** Milliseconds since the epoch. Fractions are allowed, for samples from a finer clock. */
export const instant: z.ZodType<number> = z.number();

/** A non-negative integer. */
export const count: z.ZodType<number> = z.int().nonnegative();

/** A duration in milliseconds. */
export const length: z.ZodType<number> = z.number().nonnegative();

/** A time span, in epoch milliseconds. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
}

/** The schema fields of a {@link Stretch}. */
export const stretch: { readonly from: typeof instant; readonly to: typeof instant } = {
  from: instant,
  to: instant,
};

import { z } from 'zod';

/** A 64-bit number from the JSON gateway, which sends it as a string and omits 0. Exact up to 2^53, far beyond any index. */
export const count: z.ZodType<number> = z
  .union([
    z
      .string()
      .regex(/^-?\d+$/, 'expected digits')
      .transform(Number),
    z.number(),
  ])
  .pipe(z.number().int())
  .default(0);

/** A 64-bit id, kept as a string of digits. `0` means none. */
export const id: z.ZodType<string> = z.string().regex(/^\d+$/, 'expected digits').default('0');

import { goDurationMs } from '@moult/member-probe/internal';
import { z } from 'zod';

/** The name of a call, a program or a role. */
export const name: z.ZodString = z
  .string()
  .regex(/^[A-Za-z][\w-]*$/, 'must be a name of letters, digits and dashes');

/** A TCP port. */
export const port: z.ZodInt = z.int().min(1).max(65_535);

/** A duration with one unit. */
export const duration: z.ZodString = z
  .string('must be a duration such as 5s')
  .regex(/^[1-9]\d{0,5}(ms|s|m|h)$/, 'must be a duration such as 5s');

/** A duration of at most `most`. */
export function durationUpTo(most: string): z.ZodString {
  return duration.refine(
    (text) => (goDurationMs(text) ?? 0) <= (goDurationMs(most) ?? 0),
    `may be at most ${most}`,
  );
}

/** A text that the YAML may also give as `{ file: PATH }`. The loader reads such a file before the validation. */
export const script: z.ZodString = z.string('must be a text, or { file: PATH }').min(1, 'is empty');

import { goDurationMs } from '@moult/member-probe/internal';
import { z } from 'zod';
import type { Scalar } from './description.js';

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

/** A text, a number or a boolean. */
export const scalar: z.ZodType<Scalar> = z.union(
  [z.string(), z.number(), z.boolean()],
  'must be a text, a number, true or false',
);

/** The name of an environment variable. */
export const variable: z.ZodString = z
  .string()
  .regex(/^[A-Za-z_]\w*$/, 'must be the name of an environment variable');

/** A path into the answers of calls, or an expression with a value. */
export const path: z.ZodString = z.string('must be a path or an expression').min(1);

/** An expression in CEL. */
export const condition: z.ZodString = z.string('must be an expression').min(1);

/** The arguments of a command. */
export const words: z.ZodType<readonly Scalar[]> = z
  .array(scalar, 'must be a list of arguments, such as [valkey-cli, INFO]; shell text is not run')
  .min(1);

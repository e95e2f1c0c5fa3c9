import { z } from 'zod';

/** A halt that needs an operator: where and why the run stopped, what is still safe, and the possible next commands. */
export interface Stop {
  readonly node: string | null;
  readonly step: string;
  readonly because: string;
  /** The observations that caused the halt, each with its measurements as text. */
  readonly seen: readonly {
    readonly on: string;
    readonly says: string;
    readonly numbers: Readonly<Record<string, string>>;
  }[];
  readonly safe: readonly string[];
  readonly next: readonly { readonly command: 'resume' | 'abort' | 'rollback'; readonly when: string }[];
}

/** Validates a {@link Stop}. */
export const stopSchema: z.ZodType<Stop> = z.strictObject({
  node: z.string().nullable(),
  step: z.string(),
  because: z.string(),
  seen: z.array(
    z.strictObject({ on: z.string(), says: z.string(), numbers: z.record(z.string(), z.string()) }),
  ),
  safe: z.array(z.string()),
  next: z.array(z.strictObject({ command: z.enum(['resume', 'abort', 'rollback']), when: z.string() })),
});

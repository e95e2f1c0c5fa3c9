import { z } from 'zod';

/** One reason why a run did not pass, or a remark on one that did. `undecided` means that the evidence was insufficient. */
export interface Cause {
  readonly kind: 'failed' | 'undecided';
  readonly says: string;
}

/**
 * The verdict on a run: `failed` if any cause is a failure, and `no-verdict` if a required check is undecided. The causes of a passed run
 * are only remarks, such as a write pause that a busy host left undecided.
 */
export interface ReportVerdict {
  readonly kind: 'passed' | 'failed' | 'no-verdict';
  readonly causes: readonly Cause[];
}

/** A check and its result. `undecided` means that it could not be observed, or not for long enough. */
export interface Check {
  readonly name: string;
  readonly held: 'yes' | 'no' | 'undecided';
  /** The observations behind the result, with their figures. */
  readonly evidence: string;
}

/** Validates a {@link ReportVerdict}. */
export const verdictSchema: z.ZodType<ReportVerdict> = z.strictObject({
  kind: z.enum(['passed', 'failed', 'no-verdict']),
  causes: z.array(z.strictObject({ kind: z.enum(['failed', 'undecided']), says: z.string() })),
});

/** Validates a {@link Check}. */
export const checkSchema: z.ZodType<Check> = z.strictObject({
  name: z.string().min(1),
  held: z.enum(['yes', 'no', 'undecided']),
  evidence: z.string(),
});

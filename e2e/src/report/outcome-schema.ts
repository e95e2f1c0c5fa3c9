import { z } from 'zod';
import type { Leftovers } from '../leftovers/leftovers.js';

const leftSchema: z.ZodType<Leftovers> = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('nothing') }),
  z.object({ kind: z.literal('some'), what: z.array(z.string()) }),
  z.object({ kind: z.literal('kept') }),
  z.object({ kind: z.literal('not-looked'), because: z.string() }),
]);

const judgedSchema = z.object({
  outcome: z.literal('told'),
  verdict: z.object({
    kind: z.enum(['passed', 'failed', 'no-verdict']),
    /** Why it is not green, a sentence each; of one that passed, what was not judged. */
    causes: z.array(z.object({ kind: z.enum(['failed', 'undecided']), says: z.string() })).readonly(),
  }),
  /** Files of the report; no final reads where a member could not be read. */
  report: z.object({
    html: z.string(),
    json: z.string(),
    history: z.string(),
    samples: z.string(),
    host: z.string().optional(),
    finalReads: z.string().nullable(),
  }),
  /** Every phase with its time; one of them is the upgrade. */
  phases: z
    .array(z.object({ name: z.string(), ms: z.number(), part: z.literal('upgrade').optional() }))
    .readonly(),
  ms: z.number(),
  /** The most memory this process ever had (bytes); its children and the machines are not in it. */
  peakBytes: z.number(),
  /** The least memory that this host had left at once (bytes), with clients and machines; null where it does not say. */
  leastAvailableBytes: z.number().nullable(),
  longestGapMs: z.number().nullable(),
  acknowledged: z.number().nullable(),
  /** Only for a defined cluster: the parts of its definitions that were replaced, a sentence each. */
  substitutions: z.array(z.string()).readonly().optional(),
  /** Only for a defined cluster: its record, or null if none was written. With a substituted service version, `apply` does not count it. */
  record: z.object({ path: z.string(), counts: z.boolean() }).nullable().optional(),
  left: leftSchema,
});

const unjudgedSchema = z.object({
  /** `stopped`: a person did that before there was a verdict. `failed`: there was nothing to judge. */
  outcome: z.enum(['failed', 'stopped']),
  error: z.string(),
  /** What to do next; null where nobody knows. */
  next: z.string().nullable(),
  left: leftSchema,
});

/** Reads what `--json` prints: one object, whatever became of the rehearsal. */
export const outcomeSchema = z.discriminatedUnion('outcome', [judgedSchema, unjudgedSchema]);

/** What a rehearsal came to, for a program. */
export type RehearsalOutcome = z.infer<typeof outcomeSchema>;

/** A rehearsal that has a verdict. */
export type JudgedOutcome = z.infer<typeof judgedSchema>;

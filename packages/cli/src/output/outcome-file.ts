import { readFile, writeFile } from 'node:fs/promises';
import { reasonCodes, tryParseJson } from '@moult/service';
import { z } from 'zod';
import type { OutputSummary } from '@moult/operator/internal/output';

/**
 * The variable that names the file in which `moult rehearse` saves its outcome for the program that has started it. A file is used because
 * sudo closes inherited descriptors.
 */
export const outcomeFileVariable = 'MOULT_OUTCOME_FILE';

/** How a child process has ended. */
export interface SavedOutcome extends Omit<OutputSummary, 'next'> {
  readonly next: string | null;
  /** The path of its HTML report. */
  readonly report: string | null;
}

const outcomeSchema = z.object({
  reasons: z.array(z.enum(reasonCodes)),
  message: z.string().nullable(),
  next: z.string().nullable(),
  report: z.string().nullable(),
});

/** Saves this process's outcome. Rejects if the file cannot be written. */
export function writeOutcomeFile(path: string, outcome: SavedOutcome): Promise<void> {
  return writeFile(path, JSON.stringify(outcome));
}

/** Reads the outcome of a child process. Returns null if it saved none, for example because it was killed. */
export async function readOutcomeFile(path: string): Promise<SavedOutcome | null> {
  const text = await readFile(path, 'utf8').catch(() => '');
  return outcomeSchema.safeParse(tryParseJson(text)).data ?? null;
}

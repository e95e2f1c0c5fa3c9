import { z } from 'zod';
import { errorMessage } from '../model/error-message.js';
import { UnreadableDocument } from '../plan/json.js';
import { type Entry, entrySchema } from './fact.js';

/** Durable, append-only storage for the facts of one run. */
export interface Journal {
  /** Reads the entries whose `seq` is at least `from`, in order. */
  read(from: number): Promise<readonly Entry[]>;
  /**
   * Appends an entry unless one with its `seq` exists. `taken` means that one does, possibly this same entry if an earlier response was
   * lost. Rejects if the outcome is unknown.
   */
  append(entry: Entry): Promise<'appended' | 'taken'>;
}

/**
 * Parses a stored journal entry.
 * @throws {UnreadableDocument} naming the invalid field.
 */
export function parseEntry(text: string): Entry {
  let raw: unknown;
  try {
    raw = JSON.parse(text);
  } catch (cause) {
    throw new UnreadableDocument('journal', `A journal entry is not JSON: ${errorMessage(cause)}.`);
  }
  const parsed = entrySchema.safeParse(raw);
  if (parsed.success) return parsed.data;
  throw new UnreadableDocument('journal', `A journal entry is invalid: ${z.prettifyError(parsed.error)}`);
}

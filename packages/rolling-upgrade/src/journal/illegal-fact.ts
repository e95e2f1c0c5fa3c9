import type { Entry } from './fact.js';

/** Thrown if a journal has an impossible sequence of entries, because it is corrupt or was written by another program. */
export class IllegalFact extends Error {
  override readonly name = 'IllegalFact';
  readonly entry: Entry;

  constructor(entry: Entry, because: string) {
    super(
      `Journal entry ${String(entry.seq)} (${entry.fact.kind}) is invalid after the preceding entries: ${because}.`,
    );
    this.entry = entry;
  }
}

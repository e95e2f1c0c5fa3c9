import type { RunReport } from '@moult/report';
import type { Leftovers } from '../leftovers/leftovers.js';
import type { JudgedOutcome } from './outcome-schema.js';

/** The result of a rehearsal. However it ended, it says what is left: neither takes the other's place. */
export type RehearsalResult = {
  /** Path of the file with the verbose output, if one was written. */
  readonly log?: string;
} & (
  | JudgedResult
  /** A person stopped it, so there is nothing to judge. */
  | { readonly kind: 'stopped'; readonly left: Leftovers }
  /** Something went wrong before there was anything to judge. */
  | { readonly kind: 'failed'; readonly error: unknown; readonly left: Leftovers }
);

/** A rehearsal that came to a verdict, whose report is on disk. */
export interface JudgedResult {
  readonly kind: 'judged';
  readonly outcome: JudgedOutcome;
  readonly report: RunReport;
}

import { readSaved } from '../program/read-saved.js';

/** A report of a day under traffic is shorter (MiB). */
const longestReport = 256;

/** The text of a report that was written to a file. Rejects as {@link readSaved} does. */
export function reportText(path: string): Promise<string> {
  return readSaved(path, longestReport);
}

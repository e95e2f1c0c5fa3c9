import { readSaved } from '../program/read-saved.js';

/** Size limit of a report (MiB); enough for a day of traffic. */
const longestReport = 256;

/** Reads a report file. Rejects as {@link readSaved} does. */
export function reportText(path: string): Promise<string> {
  return readSaved(path, longestReport);
}

import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { observedSchema, type ParsedReport, parseReport, printReport, type RunReport } from '@moult/report';
import { errorMessage } from '@moult/rolling-upgrade';
import { readSaved } from '../program/read-saved.js';

/** Size limit of a report (MiB); enough for a day of traffic. */
const longestReport = 256;

/** Writes a report. Its observations get a file of their own, because released parsers reject unknown fields. */
export async function saveReport(path: string, { observed, ...report }: RunReport): Promise<void> {
  if (observed !== undefined) await writeFile(observedPath(path), `${JSON.stringify(observed, null, 2)}\n`);
  await writeFile(path, printReport(report));
}

/** Reads a report, with its observations if they are beside it. Rejects as {@link readSaved} does. */
export async function loadReport(path: string): Promise<ParsedReport> {
  const parsed = parseReport(await readSaved(path, longestReport));
  const beside = observedPath(path);
  if (parsed.kind !== 'report' || !existsSync(beside)) return parsed;
  try {
    const observed = observedSchema.parse(JSON.parse(await readSaved(beside, longestReport)));
    return { kind: 'report', report: { ...parsed.report, observed } };
  } catch (error) {
    return { kind: 'unreadable', because: `${beside}: ${errorMessage(error)}` };
  }
}

function observedPath(path: string): string {
  return path.replace(/(\.json)?$/, '.observed.json');
}

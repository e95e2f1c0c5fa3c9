import { existsSync } from 'node:fs';
import { parseReport } from '@moult/report';
import { observedSchema, type ParsedReport } from '@moult/report/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { readTextFile } from '../../account/read-text-file.js';

/** Size limit of a report (MiB); enough for a day of traffic. */
const longestReport = 256;

/** Reads a report. Earlier versions stored its observations in a file beside it. Rejects as {@link readTextFile} does. */
export async function loadReport(path: string): Promise<ParsedReport> {
  const parsed = parseReport(await readTextFile(path, longestReport));
  const beside = path.replace(/(\.json)?$/, '.observed.json');
  if (parsed.kind !== 'report' || parsed.report.observed !== undefined || !existsSync(beside)) return parsed;
  try {
    const observed = observedSchema.parse(JSON.parse(await readTextFile(beside, longestReport)));
    return { kind: 'report', report: { ...parsed.report, observed } };
  } catch (error) {
    return { kind: 'unreadable', because: `${beside}: ${errorMessage(error)}` };
  }
}

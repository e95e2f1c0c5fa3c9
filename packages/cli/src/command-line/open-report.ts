import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { terminalLine } from '@moult/image-builder/internal';
import { diffReports, renderHtml } from '@moult/report';
import { differences, diffHtml, diffText, type RunReport } from '@moult/report/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type ExitCode } from '@moult/service';
import { openInBrowser } from '../output/open-in-browser.js';
import { printText, recordResult } from '../output/say.js';
import { loadReport } from '@moult/operator/internal';

/** Writes a report as an HTML page next to it, and opens the page if `browser` is set. */
export async function openReport(path: string, { browser }: { readonly browser: boolean }): Promise<void> {
  const page = resolve(path.replace(/(\.json)?$/, '.html'));
  await writeFile(page, renderHtml(await readReport(path)));
  printText(`${page}\n`);
  recordResult({ html: page });
  if (browser) await openInBrowser(page);
}

/** Compares two reports, and writes an HTML page if `html` names one. Returns 2 if they differ. */
export async function compareReports(
  [a, b]: readonly [a: string, b: string],
  { html }: { readonly html?: string },
): Promise<ExitCode> {
  const diff = diffReports(await readReport(a), await readReport(b));
  if (html !== undefined) await writeFile(html, diffHtml(diff));
  printText(diffText(diff).split('\n').map(terminalLine).join('\n'));
  const rows = differences(diff).map(({ what, a, b }) => ({ what, a, b }));
  recordResult({ differences: rows });
  return rows.length === 0 ? 0 : 2;
}

async function readReport(path: string): Promise<RunReport> {
  const parsed = await loadReport(path).catch((error: unknown) => {
    throw CommandFailed.ofInput(`${path} cannot be read: ${errorMessage(error)}.`);
  });
  if (parsed.kind === 'report') return parsed.report;
  throw CommandFailed.ofInput(`${path} is not a report: ${parsed.because}`);
}

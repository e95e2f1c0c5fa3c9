import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { printHistory } from '@moult/history-checker/internal';
import { printFinalReads } from '@moult/operator/internal/traffic';
import { renderHtml } from '@moult/report';
import { printReport, type RunReport } from '@moult/report/internal';
import type { Leftovers } from '../leftovers/leftovers.js';
import type { Evidence } from '../checks/evidence.js';
import type { PhaseTime } from '../show/show.js';
import type { JudgedOutcome } from '../report/outcome-schema.js';
import type { JudgedResult } from '../report/result.js';

/** Measurements of the rehearsal itself that are not in its report. */
export interface Measured {
  readonly phases: readonly PhaseTime[];
  readonly leastAvailableBytes: number | null;
  readonly left: Leftovers;
}

/**
 * Writes the report, history, final reads, samples, host waits and outcome into the rehearsal's folder. After a pass, it deletes the
 * working files.
 */
export async function writeReport(
  folder: string,
  { report, evidence }: { readonly report: RunReport; readonly evidence: Evidence },
  { phases, leastAvailableBytes, left }: Measured,
): Promise<JudgedResult> {
  const { readBack, watched } = evidence;
  const files = {
    html: join(folder, 'report.html'),
    json: join(folder, 'report.json'),
    history: join(folder, 'history.jsonl'),
    samples: join(folder, 'samples.jsonl'),
    host: join(folder, 'host.jsonl'),
    finalReads: readBack.kind === 'read' ? join(folder, 'final-reads.json') : null,
  };
  const outcome: JudgedOutcome = {
    outcome: 'told',
    verdict: report.verdict,
    report: files,
    phases,
    left,
    ms: phases.reduce((sum, { ms }) => sum + ms, 0),
    // Node.js reports maxRSS in kilobytes.
    peakBytes: process.resourceUsage().maxRSS * 1024,
    leastAvailableBytes,
    longestGapMs: report.traffic?.gaps[0]?.ms ?? null,
    acknowledged: report.traffic?.writes.acknowledged ?? null,
    ...(report.load !== undefined && { load: report.load }),
    ...selectFinalized(evidence),
  };
  const { samples, record, host } = watched;
  const { operations } = record;
  await writeFile(files.html, renderHtml(report));
  await writeFile(files.json, printReport(report));
  await writeFile(files.history, printHistory({ initial: new Map(), operations }));
  // The members' final values are needed to check for lost writes again later.
  if (readBack.kind === 'read' && files.finalReads !== null)
    await writeFile(files.finalReads, printFinalReads(readBack.members));
  // Every member's responses and errors, for diagnosing an outage.
  await writeFile(files.samples, linesOf(samples));
  // Saves the measured CPU and disk waits, which explain why a write pause was or was not blamed on the host.
  await writeFile(files.host, linesOf(host.waits));
  await writeFile(join(folder, 'outcome.json'), `${JSON.stringify(outcome, undefined, 2)}\n`);
  if (report.verdict.kind === 'passed') await rm(join(folder, 'work'), { recursive: true, force: true });
  return { kind: 'judged', outcome, report };
}

function selectFinalized({ finalized }: Evidence): Pick<JudgedOutcome, 'finalized'> {
  if (finalized?.outcome !== 'succeeded') return {};
  return { finalized: { target: finalized.target, ms: finalized.to - finalized.from } };
}

function linesOf(values: readonly unknown[]): string {
  return values.map((one) => `${JSON.stringify(one)}\n`).join('');
}

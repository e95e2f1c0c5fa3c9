import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { printHistory } from '@moult/history-checker';
import { printReport, renderHtml, type RunReport } from '@moult/report';
import type { Leftovers } from '../leftovers/leftovers.js';
import type { Evidence } from '../checks/evidence.js';
import type { PhaseTime } from '../show/show.js';
import { printFinalReads } from './final-reads.js';
import type { JudgedOutcome } from '../report/outcome-schema.js';
import type { JudgedResult } from '../report/result.js';

/** What is known of the rehearsal itself, beside its report. */
export interface Measured {
  readonly phases: readonly PhaseTime[];
  readonly leastAvailableBytes: number | null;
  readonly left: Leftovers;
}

/** Writes report, history, final reads, samples, the host's waits and outcome into the folder of the rehearsal; working files go when all is well. */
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
    // Node gives kilobytes.
    peakBytes: process.resourceUsage().maxRSS * 1024,
    leastAvailableBytes,
    longestGapMs: report.traffic?.gaps[0]?.ms ?? null,
    acknowledged: report.traffic?.writes.acknowledged ?? null,
  };
  const { samples, record, host } = watched;
  const { operations } = record;
  await writeFile(files.html, renderHtml(report));
  await writeFile(files.json, printReport(report));
  await writeFile(files.history, printHistory({ initial: new Map(), operations }));
  // Without what members held in the end nobody can judge again whether a write was lost.
  if (readBack.kind === 'read' && files.finalReads !== null)
    await writeFile(files.finalReads, printFinalReads(readBack.members));
  // What every member said, and why one said nothing: whoever wonders about an absence finds it here.
  await writeFile(files.samples, linesOf(samples));
  // Who waited for this host, and when: why an outage was excused, or was not.
  await writeFile(files.host, linesOf(host.waits));
  await writeFile(join(folder, 'outcome.json'), `${JSON.stringify(outcome, undefined, 2)}\n`);
  if (report.verdict.kind === 'passed') await rm(join(folder, 'work'), { recursive: true, force: true });
  return { kind: 'judged', outcome, report };
}

function linesOf(values: readonly unknown[]): string {
  return values.map((one) => `${JSON.stringify(one)}\n`).join('');
}

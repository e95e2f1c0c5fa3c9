import type { RunReport } from '../model/report.js';
import type { RunCheck } from '../model/run-check.js';
import { sinceStart } from '../words.js';
import type { Section } from './section.js';
import { table } from './table.js';

const results: Readonly<Record<RunCheck['result'], string>> = {
  continue: '✓ passed',
  wait: 'waited',
  failed: '✗ failed, ignored',
  paused: '✗ paused',
};

/** The results of hooks, approvals, alarms and maintenance windows, if the run had any. */
export function runChecksSections(report: RunReport): readonly Section[] {
  if (report.runChecks === undefined) return [];
  const rows = report.runChecks.map(({ at, name, point, node, result, says }) => [
    name,
    sinceStart(report, at),
    point,
    node ?? '',
    results[result],
    says,
  ]);
  const content = table({
    caption: 'Hooks, approvals, alarms and maintenance windows',
    head: ['Check', 'Time', 'Event', 'Node', 'Result', 'Details'],
    rows,
    figures: [1],
  });
  return [{ id: 'between-nodes', title: 'Checks between nodes', content }];
}

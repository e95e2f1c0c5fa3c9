import type { Entry } from '@moult/rolling-upgrade/internal';
import type { RunReport } from '../model/report.js';
import type { RunCheck } from '../model/run-check.js';

/**
 * The journaled results of user-defined checks, such as hooks and alarms. If there are none, `runChecks` is omitted.
 */
export function runChecksOf(entries: readonly Entry[]): Pick<RunReport, 'runChecks'> {
  const runChecks = entries.flatMap(({ at, fact }): RunCheck[] => {
    if ((fact.kind !== 'checked' && fact.kind !== 'paused') || fact.check === undefined) return [];
    const { name, at: point, node = null } = fact.check;
    return fact.kind === 'checked'
      ? [{ at, name, point, node, result: fact.result, says: fact.says }]
      : [
          {
            at,
            name,
            point,
            node,
            result: 'paused',
            says: fact.because.replace(`${name} (${[point, node].join(' ').trim()}): `, ''),
          },
        ];
  });
  return runChecks.length === 0 ? {} : { runChecks };
}

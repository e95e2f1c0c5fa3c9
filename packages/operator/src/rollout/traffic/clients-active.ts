import type { Check } from '@moult/report/internal';
import { type Entry, secondsText } from '@moult/rolling-upgrade/internal';
import type { TrafficRecord } from './traffic.js';

const atWork = 'clients sent traffic until the run ended';

/**
 * Checks that the clients ran until the end of the run. They stop at the limits of their settings, and a later write pause would go
 * unmeasured. Pure.
 */
export function clientsActiveCheck(
  { schedule, operations, groups, scriptStatus }: TrafficRecord,
  entries: readonly Pick<Entry, 'at'>[],
): Check {
  const ended = entries.at(-1)?.at ?? schedule.to;
  const hasWrites = operations.some(
    ({ kind, client }) => kind !== 'read' && groups.get(client) === 'in-place',
  );
  if (!hasWrites && scriptStatus === undefined) {
    return { name: atWork, held: 'undecided', evidence: 'no write was sent to an in-service member' };
  }
  if (schedule.to < ended) {
    const evidence = `the clients stopped ${secondsText(ended - schedule.to)} before the run ended`;
    return { name: atWork, held: 'undecided', evidence };
  }
  const after = secondsText(schedule.to - ended);
  return {
    name: atWork,
    held: 'yes',
    evidence: `${operations.length} operations, up to ${after} after the run ended`,
  };
}

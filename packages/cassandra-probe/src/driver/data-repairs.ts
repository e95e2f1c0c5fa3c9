import type { ObservedService } from '@moult/rolling-upgrade/internal';
import { clusterFindings } from './health.js';
import type { Reading } from './observe.js';
import type { Records } from '../data-repair/attendant.js';
import { describeSchedule, findObstacle, listDataRepairs, listRepairWork } from '../data-repair/owed.js';

/** Adds the owed data repairs and the state of the schedule to an observation. Pure. */
export function addDataRepairs(
  { seen, reports }: Reading,
  { ledgers, unread, unusable }: Records,
): ObservedService {
  const healthy = seen.members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' && answer.healthy ? node : [],
  );
  const releases = new Map(
    reports.filter(({ node }) => healthy.includes(node)).map(({ node, release }) => [node, release]),
  );
  const obstacle = findObstacle(
    seen.members.map(({ node }) => node),
    releases,
  );
  const repairing = [...ledgers].flatMap(([node, { isRepairing }]) => (isRepairing ? node : []));
  const dataRepairSchedule = describeSchedule(ledgers);
  return {
    ...seen,
    ...clusterFindings(reports, repairing),
    dataRepairs: [...listDataRepairs(ledgers, (node) => obstacle ?? unusable.get(node) ?? null), ...unread],
    ...(dataRepairSchedule && { dataRepairSchedule }),
    work: [...(seen.work ?? []), ...listRepairWork(ledgers)],
  };
}

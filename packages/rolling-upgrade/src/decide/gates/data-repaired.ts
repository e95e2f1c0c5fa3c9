import { hasPassed } from '../../journal/progress.js';
import { holds, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import type { NodeSite } from '../site.js';

/**
 * Gate: no node lacks writes that a data repair can bring it now. Safety rule: it never delays an abort, a rollback or the return of a
 * failed node, whose fault may be what keeps the data repair from finishing.
 */
export function dataRepaired(here: NodeSite): Verdict {
  const on = 'data-repaired';
  const { plan, progress, observation } = here;
  const { dataRepairs } = observation.service;
  if (dataRepairs === undefined) return notApplicable(on);
  if (plan.intent === 'rollback' || progress.phase.kind === 'aborting' || hasFailedNodeWaiting(here))
    return notApplicable(on);
  const open = dataRepairs.filter(({ state }) => state !== 'deferred');
  if (open.length > 0) {
    const reasons = open.map(({ node, state, because }) =>
      state === 'unknown' ? because : `${node} needs a data repair: ${because}`,
    );
    return notYet(on, reasons.join('; '));
  }
  return holds(on, dataRepairs.length === 0 ? 'no data repair is owed' : 'the owed data repair is deferred');
}

function hasFailedNodeWaiting({ plan, progress }: NodeSite): boolean {
  return plan.moves.some(
    ({ node, place, rebuild }) =>
      (place === 'unhealthy' || place === 'absent' || rebuild === true) &&
      !hasPassed(progress, node, 'start-service'),
  );
}

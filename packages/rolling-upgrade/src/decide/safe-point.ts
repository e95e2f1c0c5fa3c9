import { isHealthyVoter } from '../model/health.js';
import { hasPassed } from '../journal/progress.js';
import { halfConverted } from './data-site.js';
import { othersWhole } from './gates/others-whole.js';
import { noEmptyStart } from './gates/root.js';
import { movesOf, nodeSite, nodesOut, type Situation } from './site.js';

/**
 * Whether a run may be left as it is by somebody who wants to stop. A node that is out is brought back first, as long as what
 * the run may still do can bring it back: a proof that waits for others would never come.
 */
export function isSafePoint(situation: Situation): boolean {
  // No quorum stands that a stop could leave short, and the nodes that were begun are healthy only together with the rest.
  if (situation.plan.forms === 'yes') return true;
  if (halfConverted(situation) !== null) return false;
  return nodesOut(situation).every((node) => waitsForOthers(situation, node));
}

/** A node that is a healthy voter again, and whose proof lacks another member, which this run may not touch meanwhile. */
function waitsForOthers(situation: Situation, node: string): boolean {
  const { plan, progress, observation } = situation;
  const move = movesOf(situation).find((one) => one.node === node);
  if (move === undefined || !hasPassed(progress, node, 'start-service')) return false;
  if (!isHealthyVoter(observation, node, plan.settings.freshMs)) return false;
  const here = nodeSite(situation, move);
  return noEmptyStart(here).kind !== 'reopen' && othersWhole(here).kind !== 'holds';
}

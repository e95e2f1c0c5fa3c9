import { isHealthyVoter } from '../model/health.js';
import { hasPassed } from '../journal/progress.js';
import { halfConverted } from './data-site.js';
import { othersWhole } from './gates/others-whole.js';
import { noEmptyStart } from './gates/root.js';
import { hasBegunRemoval } from './group-site.js';
import { movesOf, nodeSite, nodesOut, type Situation } from './site.js';

/**
 * Whether the run can stop now. A node that is down is finished first, unless it is only waiting for other members that this run cannot
 * repair.
 */
export function isSafePoint(situation: Situation): boolean {
  // A new cluster has no quorum to lose yet, and its nodes become healthy only together.
  if (situation.plan.forms === 'yes') return true;
  if (halfConverted(situation) !== null) return false;
  return nodesOut(situation).every(
    (node) => waitsForOthers(situation, node) || isHeldByCheck(situation, node),
  );
}

/** Safety rule: if a check objects to a successor, the old member is not removed, so that an abort can still keep it. */
function isHeldByCheck(situation: Situation, node: string): boolean {
  const {
    plan,
    progress: { phase },
  } = situation;
  const isPausedByCheck = phase.kind === 'paused' && phase.check !== undefined;
  return plan.strategy === 'group' && isPausedByCheck && !hasBegunRemoval(situation, node);
}

/** Whether a node is a healthy voter again, and its health check only waits for another member that the run may not touch. */
function waitsForOthers(situation: Situation, node: string): boolean {
  const { plan, progress, observation } = situation;
  const move = movesOf(situation).find((one) => one.node === node);
  if (move === undefined || !hasPassed(progress, node, 'start-service')) return false;
  if (!isHealthyVoter(observation, node, plan.settings.freshMs)) return false;
  if (progress.undos?.some((undo) => undo.node === node) === true) return false;
  const here = nodeSite(situation, move);
  return noEmptyStart(here).kind !== 'reopen' && othersWhole(here).kind !== 'holds';
}

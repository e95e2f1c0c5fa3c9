import { type Progress, subjectOf } from '../journal/progress.js';
import type { Observation } from '../model/observation.js';
import type { Move, Plan } from '../plan/plan.js';
import { hasLeader } from '../plan/traits.js';
import { isBaking, launchesAhead } from './launch-ahead.js';
import { expectedMembers, nodesInHand } from './site.js';

/** The nodes whose instances an observation queries: those in progress, with some exceptions. */
export function listQueriedNodes(progress: Progress, last?: Observation): ReadonlySet<string> {
  const { plan, phase } = progress;
  const begun = nodesInHand(progress);
  // Only its instance shows whether the service of a silent adopted member has failed.
  if (plan?.strategy === 'replace-root-volume') return begun.union(new Set(listSilentNodes(last)));
  if (plan?.strategy === 'group') return new Set(listGroupNodes(plan, progress, last));
  if (plan === null || plan.forms === 'yes' || phase.kind !== 'running') return begun;
  if (isAboutToStop(plan, progress)) return new Set(plan.nodes.map(({ name }) => name));
  if (plan.strategy === 'restart') return begun.union(new Set(listSilentNodes(last)));
  return begun.difference(new Set(listBootingAhead(plan, progress)));
}

/** Before an old member is removed, every instance is asked whether its volume has stalled, as before a stop. */
function listGroupNodes(plan: Plan, progress: Progress, last: Observation | undefined): readonly string[] {
  const isProving = [...nodesInHand(progress)].some((node) => isBaking(progress, node));
  return isProving ? expectedMembers({ plan, progress }) : listSilentNodes(last);
}

function listSilentNodes(seen: Observation | undefined): readonly string[] {
  return seen?.service.members.flatMap(({ node, answer }) => (answer.kind === 'silent' ? node : [])) ?? [];
}

/**
 * Safety rule: before a member stops, every instance is asked whether its volume has stalled, because its member may still answer from
 * memory. A cluster without a leader can be too large for it.
 */
function isAboutToStop({ moves, service }: Plan, progress: Progress): boolean {
  if (!hasLeader(service)) return false;
  return moves.some(({ node }) => {
    const { stage, steps } = subjectOf(progress, node);
    return stage === 'before' && steps['save-snapshot'] !== undefined;
  });
}

/** While a member is stopped, a booting instance of a later wave would delay each observation by the timeout of its connection. */
function listBootingAhead(plan: Plan, progress: Progress): readonly string[] {
  const stageOf = ({ node }: Move): string => subjectOf(progress, node).stage;
  const stopped = plan.moves.find((move) => stageOf(move) === 'out' && !isBaking(progress, move.node));
  if (stopped === undefined || !launchesAhead(plan)) return [];
  const isLater = (move: Move): boolean =>
    stageOf(move) === 'before' && (move.wave === undefined || move.wave !== stopped.wave);
  return plan.moves.filter(isLater).map(({ node }) => node);
}

import { type Progress, subjectOf } from '../journal/progress.js';
import type { Move, Plan } from '../plan/plan.js';
import { nodesInHand, replacementOf, type Situation } from './site.js';

/**
 * Whether the next wave's instances may be launched and tested beside the current `wave`. Never while one of its members is stopped, because
 * every call would lengthen that downtime. A repair waits for its bake time, so that its own instances come first under any quota.
 */
export function mayLaunchAhead({ plan, progress }: Situation, wave: readonly Move[]): boolean {
  if (!launchesAhead(plan)) return false;
  if (wave.every(({ node }) => isBaking(progress, node))) return true;
  const isPrepared = ({ node, place }: Move): boolean =>
    place !== 'unhealthy' &&
    place !== 'absent' &&
    subjectOf(progress, node).stage === 'before' &&
    replacementOf(progress, node) !== null;
  return plan.intent === 'upgrade' && wave.every(isPrepared);
}

/**
 * The nodes whose instances an observation queries. While a member is stopped, the instances of later waves are left out, because a booting
 * instance delays each observation by the timeout of its connection.
 */
export function listQueriedNodes(progress: Progress): ReadonlySet<string> {
  const { plan, phase } = progress;
  const begun = nodesInHand(progress);
  if (plan === null || !launchesAhead(plan) || plan.forms === 'yes' || phase.kind !== 'running') return begun;
  const stageOf = ({ node }: Move): string => subjectOf(progress, node).stage;
  const stopped = plan.moves.find((move) => stageOf(move) === 'out' && !isBaking(progress, move.node));
  if (stopped === undefined) return begun;
  const isLater = (move: Move): boolean =>
    stageOf(move) === 'before' && (move.wave === undefined || move.wave !== stopped.wave);
  return begun.difference(new Set(plan.moves.filter(isLater).map(({ node }) => node)));
}

function launchesAhead({ strategy, settings, resize }: Plan): boolean {
  return strategy === 'swap' && settings.launchAhead === 'next' && resize === undefined;
}

function isBaking(progress: Progress, node: string): boolean {
  return subjectOf(progress, node).steps.prove !== undefined;
}

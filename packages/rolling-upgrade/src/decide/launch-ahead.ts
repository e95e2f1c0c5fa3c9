import { type Progress, subjectOf } from '../journal/progress.js';
import type { Move, Plan } from '../plan/plan.js';
import { replacementOf, type Situation } from './site.js';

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

/** Whether the run has requested an instance for a node, with any result. */
export function hasTriedLaunch(progress: Progress, node: string): boolean {
  const { steps, attempts } = subjectOf(progress, node);
  return (steps.launch?.kind ?? 'started') !== 'started' || (attempts.launch ?? 1) > 1;
}

/** Whether a plan launches instances before their turns. */
export function launchesAhead({ strategy, settings, resize }: Plan): boolean {
  return strategy === 'swap' && settings.launchAhead === 'next' && resize === undefined;
}

/** Whether a node's member runs again, and is being checked. */
export function isBaking(progress: Progress, node: string): boolean {
  return subjectOf(progress, node).steps.prove !== undefined;
}

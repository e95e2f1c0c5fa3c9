import { hasPassed, subjectOf } from '../journal/progress.js';
import type { Verdict } from '../journal/verdict.js';
import { groupByNode } from '../model/index-of.js';
import type { Subject } from '../model/step-name.js';
import { replacementOf, type Situation } from './site.js';

/** The other nodes that a gate waits for in vain: their instance is terminated, and the run launches none for them before the gate passes. */
export function findTerminatedPeers(
  situation: Situation,
  subject: Subject,
  { evidence: { away } }: Verdict,
): readonly string[] {
  const { plan, progress } = situation;
  // A creation and a data conversion launch lost instances again by themselves.
  if (plan.forms === 'yes' || plan.conversion !== undefined) return [];
  if (typeof away !== 'object' || progress.phase.kind !== 'running') return [];
  const waveOf = (node: string): number | string => plan.moves.find((one) => one.node === node)?.wave ?? node;
  return away.filter((node) => waveOf(node) !== waveOf(subject) && isTerminated(situation, node));
}

/** Only a listed instance counts, because a stale listing may lack a running one. */
function isTerminated({ progress, observation }: Situation, node: string): boolean {
  const isReplaced = hasPassed(progress, node, 'retire-old');
  if (!isReplaced && subjectOf(progress, node).stage !== 'before') return false;
  const replacement = replacementOf(progress, node);
  const serving = (groupByNode(observation.cloud.instances).get(node) ?? []).filter(
    ({ id }) => replacement === null || (id === replacement) === isReplaced,
  );
  return serving.length > 0 && serving.every(({ state }) => state === 'terminated');
}

import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Diagnosis, Observation } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { adviseGrowth, describeCauses } from '../../rollout/diagnosis/remedies.js';
import type { RolloutRequest } from '../../rollout/managed-cluster.js';
import { addInitialSize } from './lost-replicas.js';
import { diagnoseStack, repairAdvice } from './repair-advice.js';
import type { ClusterSession } from '../session/cluster-session.js';

/**
 * Refuses a rollout that would give a member a new machine in vain: if its data is damaged, or a command cures its problem. That would also
 * drop a lock that a backup may need. A rollback and a `replace` of named nodes are never refused, so that a misread log cannot block a repair.
 * @throws {CommandFailed} (4)
 */
export async function refuseFutileReplacement(
  session: ClusterSession,
  description: ClusterDescription,
  { intent, only }: RolloutRequest,
  seen: Observation,
): Promise<void> {
  const hasProblems = seen.service.members.some(({ answer }) => answer.problems !== undefined);
  if (intent === 'rollback' || only !== undefined || !hasProblems) return;
  const stack = await addInitialSize(session, description);
  const advice = repairAdvice(session, stack, seen);
  const growth = adviseGrowth(session.hints, seen);
  // A larger volume is no reason to refuse, because the rollout itself applies it.
  const needsCommand =
    advice.cure === 'in-place' && (growth === null || advice.next?.text !== growth.next?.text);
  if (needsCommand || needsOtherData(diagnoseStack(session.release.service, stack, seen)))
    throw CommandFailed.of('member-unhealthy', 4, [...describeCauses(seen), ...advice.problems], advice.next);
}

/** Whether damage makes a rebuild or a restore the next repair. Pure. */
function needsOtherData({ next, damaged = [] }: Diagnosis): boolean {
  if (next?.kind === 'replace') return next.nodes.every((node) => damaged.includes(node));
  return next?.kind === 'restore' && damaged.length > 0;
}

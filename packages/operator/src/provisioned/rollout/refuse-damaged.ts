import type { ClusterDescription } from '@moult/cluster-stack';
import type { Observation } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { describeCauses } from '../../diagnosis/remedies.js';
import type { RolloutRequest } from '../../rollout/managed-cluster.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { diagnoseStack, repairAdvice } from './repair-advice.js';

/**
 * Refuses a rollout that would give a damaged member a new machine in vain, if a rebuild is the next repair. A rollback and a `replace` of
 * named nodes are never refused, so that a misread log cannot block a repair.
 * @throws {CommandFailed} (4)
 */
export function refuseDamaged(
  session: Pick<ClusterSession, 'release' | 'typed'>,
  stack: ClusterDescription,
  { intent, only }: RolloutRequest,
  seen: Observation,
): void {
  if (intent === 'rollback' || only !== undefined) return;
  const { next, damaged = [] } = diagnoseStack(session.release.service, stack, seen);
  if (next?.kind !== 'replace' || !next.nodes.every((node) => damaged.includes(node))) return;
  const advice = repairAdvice(session, stack, seen);
  throw CommandFailed.of('member-unhealthy', 4, [...describeCauses(seen), ...advice.problems], advice.next);
}

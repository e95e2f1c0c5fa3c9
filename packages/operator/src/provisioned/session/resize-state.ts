import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { hasLeader } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { emptyObservation } from '../../rollout/members.js';
import { type ClusterSession, readCurrentStackState, type AccountSession } from './cluster-session.js';
import { findSurplusVolumes, type StackState } from './stack-state.js';

/** Whether a resize has begun and not ended. If its Terraform apply has failed, only the new volumes show it. Pure. */
export function isResizing(state: StackState | null): boolean {
  const stack = state?.description ?? null;
  return (
    stack !== null && (stack.resize !== undefined || findSurplusVolumes(state, stack.nodes.length).size > 0)
  );
}

/** Whether no definition can have this number of nodes, which only an aborted resize leaves. Pure. */
export function isPartialSize(
  { release }: Pick<ClusterSession, 'release'>,
  count: number | undefined,
): boolean {
  return count === 4 && hasLeader(release.service.rules(emptyObservation, '').traits);
}

/** The stack without the nodes that an unfinished resize adds. Pure. */
export function omitNewNodes(stack: ClusterDescription): ClusterDescription {
  return { ...stack, nodes: stack.nodes.slice(0, stack.resize?.from) };
}

/**
 * Refuses to keep the data of a partly resized cluster, because no definition could start it again.
 * @throws {CommandFailed} (4)
 */
export async function refuseKeepingPartialSize(session: AccountSession): Promise<void> {
  const state = await readCurrentStackState(session);
  if (!isPartialSize(session, state?.description?.nodes.length)) return;
  const because =
    'An aborted resize has left 4 nodes: apply 3 or 5 first, so that the kept data can be used again.';
  throw CommandFailed.of('resize-unfinished', 4, because, session.hints.other('apply'));
}

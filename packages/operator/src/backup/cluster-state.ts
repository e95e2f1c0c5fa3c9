import type { ClusterDescription } from '@moult/cluster-stack';
import type { LookPorts } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { nodesOf } from '../provisioned/engine/release-of.js';
import { applyStack } from '../provisioned/rollout/apply-stack.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { clusterLabel, type ClusterSession } from '../provisioned/session/cluster-session.js';
import { isLockedOut } from '../provisioned/stack/choose-spec.js';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import { isOngoing } from '../rollout/situation.js';

/** A member that responds. */
export interface RespondingMember {
  readonly node: string;
  readonly healthy: boolean;
  readonly version: string;
  readonly leader: string | null;
}

/**
 * Returns the cluster's Terraform stack. It requires running instances and no unfinished run, because a run temporarily changes service
 * settings that a backup would preserve.
 * @throws {CommandFailed} (4)
 */
export async function settledStack(session: ClusterSession): Promise<ClusterDescription> {
  const { situation, stack } = await readProvisioned(session);
  const { config, typed } = session;
  if (isOngoing(situation))
    throw CommandFailed.of('under-way', 4, 'A run has not finished.', typed.other('status'));
  if (stack !== null && situation.kind !== 'no-machines') return stack;
  throw CommandFailed.of(
    'no-cluster',
    4,
    `No cluster runs in ${clusterLabel(config)}.`,
    typed.other('status'),
  );
}

/** Updates the security group to allow SSH from this machine, if its address has changed. Call it before taking the lease. */
export async function openSsh(session: ClusterSession): Promise<void> {
  const { situation, stack } = await readProvisioned(session);
  // Terraform is applied only if this command's release is the one that the cluster runs, because any other would change the launch
  // template.
  if (stack?.release !== session.release.name || isOngoing(situation)) return;
  if (await isLockedOut(session, stack)) await applyStack(session);
}

/** The members that respond. The observation is repeated a few times while any member is unhealthy. */
export async function observeMembers(
  ports: LookPorts,
  stack: ClusterDescription,
): Promise<readonly RespondingMember[]> {
  const { service } = await observeUntilHealthy(ports, { cluster: stack.cluster, nodes: nodesOf(stack) });
  return service.members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' ? [{ leader: null, ...answer, node }] : [],
  );
}

/**
 * Safety rule: a backup is taken from the leader, because any other member may lack acknowledged writes.
 * @throws {CommandFailed} (4) if there is none.
 */
export async function leaderOf(
  { typed }: ClusterSession,
  ports: LookPorts,
  stack: ClusterDescription,
): Promise<RespondingMember> {
  const leader = (await observeMembers(ports, stack)).find((one) => one.leader === one.node);
  if (leader !== undefined) return leader;
  const because =
    'No member is the leader, or it is unreachable, so a backup could lack acknowledged writes.';
  throw CommandFailed.of('member-unhealthy', 4, because, typed.other('status'));
}

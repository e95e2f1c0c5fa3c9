import type { Diagnosis, Observation } from '@moult/rolling-upgrade/internal';
import type { CommandHints } from '../../messages/command-hints.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';

/**
 * The advice if no new instance would help. A member that is being rebuilt has no vote yet, so a second failure can cost the quorum although
 * most members run. Every rollout is refused then. Pure.
 */
export function adviseWithoutRepair(
  { out, lost, problems }: Omit<Diagnosis, 'next'>,
  { cloud, service }: Observation,
  recovery: Pick<CommandHints, 'other'> | null,
  canRestore = true,
): RepairAdvice {
  const lacksVoters = service.members.some(
    ({ answer }) =>
      answer.kind === 'answered' &&
      answer.leader === null &&
      answer.voters.length > 0 &&
      answer.voters.length < service.members.length,
  );
  const isFounding = cloud.volumes.every(({ founding }) => founding === true);
  const hasQuorum = out.length < service.members.length / 2;
  if (isFounding || hasQuorum || (lost.length === 0 && !lacksVoters)) return { out, problems };
  const fromBackup = canRestore ? 'restore a backup.' : "recover the cluster with the service's own tools.";
  const remedy =
    recovery === null
      ? fromBackup
      : `rebuild the cluster: ${recovery.other('restore', '--from-survivor').text}`;
  const isFull =
    !lacksVoters && service.unsafe.some(({ setting, value }) => setting === 'alarm' && value === 'NOSPACE');
  const decision = isFull
    ? `No member can be rebuilt during the alarm. Decide whether you can shrink the data and clear it. If you cannot, ${remedy}`
    : `The running members are electing a leader, or have no quorum. Decide whether they can recover: wait for an election, and stop any instance that hangs. If they cannot, ${remedy}`;
  return { out, problems: [...problems, decision], comesFirst: true };
}

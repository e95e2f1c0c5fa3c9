import type { Observation, Refusal } from '@moult/rolling-upgrade';
import type { CommandHints } from '../../render/command-hints.js';
import type { RolloutRequest, Target } from '../../rollout/managed-cluster.js';
import { recoveryCommand } from '../../rollout/recovery-command.js';
import type { ClusterRelease } from '../release/cluster-release.js';
import { intermediateVersion } from './intermediate-version.js';

/** Advice for a refused plan of `release`, for a cluster that runs the release `current`. Pure. */
export function adviseRefusal(
  {
    release,
    typed,
    current,
  }: { readonly release: ClusterRelease; readonly typed: CommandHints; readonly current: string },
  { intent, last }: RolloutRequest,
  { refusals, seen }: { readonly refusals: readonly Refusal[]; readonly seen: Observation },
): Awaited<ReturnType<Target['advise']>> {
  if (intent !== 'upgrade') return { sentences: [], next: typed.other('status') };
  const isMemberDown = seen.service.members.some(({ answer }) => answer.kind === 'silent');
  const version = intermediateVersion({ release, typed }, refusals, current);
  if (version !== null && !isMemberDown) return { sentences: [version.sentence], next: version.next };
  const { record } = last.pointer;
  const { phase } = last.progress;
  if (record !== null && phase.kind === 'finished' && phase.left.length > 0)
    return { sentences: [], next: recoveryCommand(record, { release: release.name, typed }) };
  // Some services change their version only while all members are up, so the previous release repairs the cluster first.
  const needsRepair = isMemberDown && refusals.every(({ kind }) => kind === 'version-path');
  return {
    sentences: [],
    next: needsRepair ? typed.by(release.previous?.name ?? release.name, 'create') : typed.other('status'),
  };
}

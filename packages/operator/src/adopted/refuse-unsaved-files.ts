import type { Observation, Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { AdoptedCluster } from './cluster/record.js';

/**
 * Refuses to upgrade an unhealthy node whose own files, such as certificates, cannot be saved. Files are saved when the service stops,
 * which the engine skips for such a node, so it would start with the image's files. A rollback is exempt: the old root volume has the
 * files.
 * @throws {CommandFailed} (4) with the nodes to repair.
 */
export function refuseUnsavedFiles(
  { nodes }: Pick<AdoptedCluster, 'nodes'>,
  {
    plan,
    seen,
  }: { readonly plan: Pick<Plan, 'intent' | 'moves'>; readonly seen: Pick<Observation, 'guests'> },
): void {
  if (plan.intent !== 'upgrade') return;
  const lines = nodes.flatMap(({ name, instance, files, mount }) => {
    if (files === undefined || !plan.moves.some(({ node, place }) => node === name && place === 'unhealthy'))
      return [];
    const guest = seen.guests.find((one) => one.instance === instance)?.answer;
    if (guest?.kind === 'answered' && guest.volume.kind === 'mounted') return [];
    return [
      `The files of ${name} cannot be carried over: its machine must accept SSH and have ${mount.at} mounted.`,
    ];
  });
  if (lines.length > 0) throw CommandFailed.of('file-not-carriable', 4, lines);
}

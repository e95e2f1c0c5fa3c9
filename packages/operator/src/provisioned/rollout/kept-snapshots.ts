import { type KeptSnapshot, listKeptSnapshots } from '@moult/aws/internal';
import { dateText, errorMessage } from '@moult/rolling-upgrade/internal';
import type { ClusterStores } from '../session/cluster-stores.js';
import type { Runner } from '../../rollout/managed-cluster.js';

/** Prints the volume snapshots of a plan and their expiry. A rollback needs them once a new version has written. */
export async function reportKeptSnapshots(
  { id, ec2 }: ClusterStores,
  plan: string,
  { say, hints }: Runner,
): Promise<void> {
  const all = await listKeptSnapshots(ec2, id).catch((error: unknown) => {
    say(`the kept snapshots cannot be listed: ${errorMessage(error)}`);
    return [];
  });
  const line = keptLine(
    all.filter((one) => one.plan === plan),
    hints.other('sweep').text,
  );
  if (line !== null) say(line);
}

/** Formats the kept snapshots. Null if there are none. Pure. */
export function keptLine(snapshots: readonly KeptSnapshot[], sweep: string): string | null {
  if (snapshots.length === 0) return null;
  const named = snapshots.map(({ node, id }) => `${node} ${id}`).sort();
  const ends = snapshots.flatMap(({ keepUntil }) => keepUntil ?? []);
  const until = ends.length === 0 ? '' : ` until ${dateText(Math.min(...ends))}`;
  return `volume snapshots from before the run are kept${until}: ${named.join(', ')}; after that ${sweep} removes them`;
}

import { adoptedEnvironment, type KeptSnapshot, keptSnapshots, removeResource } from '@moult/aws';
import type { KnownRoot } from '@moult/rolling-upgrade';
import { prunableSnapshots } from '../rollout/prunable-snapshots.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';

/** Snapshots that were taken of the volumes of an adopted cluster: the way back from each of its upgrades. */
function snapshotsOf({ clients }: Account, { name }: AdoptedCluster): Promise<readonly KeptSnapshot[]> {
  return keptSnapshots(clients.ec2Reads, { environment: adoptedEnvironment, cluster: name });
}

/** Removes those whose time is over, but for the way back of `roots`; no run is under way. */
export async function pruneAdopted(
  account: Account,
  cluster: AdoptedCluster,
  roots: readonly Pick<KnownRoot, 'snapshot'>[],
): Promise<void> {
  const old = prunableSnapshots(await snapshotsOf(account, cluster), account.now().getTime(), new Set());
  await removeAll(account, notWayBack(old, roots));
}

/** An upgrade that was aborted after one node may be finished months later, and that node goes back by its own snapshot still. Pure. */
export function notWayBack<Snapshot extends Pick<KeptSnapshot, 'id'>>(
  snapshots: readonly Snapshot[],
  roots: readonly Pick<KnownRoot, 'snapshot'>[],
): readonly Snapshot[] {
  return snapshots.filter(({ id }) => !roots.some(({ snapshot }) => snapshot === id));
}

/** Removes all of them, or says which there are and how they are removed. */
export async function leaveSnapshots(
  account: Account,
  cluster: AdoptedCluster,
  what: 'keep' | 'remove',
): Promise<void> {
  const all = await snapshotsOf(account, cluster);
  if (what === 'remove') {
    await removeAll(account, all);
    return;
  }
  if (all.length === 0) return;
  const ids = all.map(({ id }) => id);
  account.say(`snapshots from before upgrades remain, and Moult will not remove them: ${ids.join(', ')}`);
  account.say(`to remove them: aws ec2 delete-snapshot --snapshot-id ID`);
}

async function removeAll({ clients, say }: Account, snapshots: readonly KeptSnapshot[]): Promise<void> {
  for (const { id, node } of snapshots) {
    await removeResource(clients.ec2, { kind: 'snapshot', id });
    say(`snapshot ${id} of ${node} is removed`);
  }
}

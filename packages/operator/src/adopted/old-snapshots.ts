import {
  adoptedEnvironment,
  type KeptSnapshot,
  listKeptSnapshots,
  removeResource,
} from '@moult/aws/internal';
import type { KnownRoot } from '@moult/rolling-upgrade/internal';
import { prunableSnapshots } from '../rollout/prunable-snapshots.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { formatAwsCommand } from '../messages/aws-command.js';

/** The volume snapshots that upgrades of an adopted cluster took for rollback. */
export function listUpgradeSnapshots(
  { clients }: Account,
  { name }: AdoptedCluster,
): Promise<readonly KeptSnapshot[]> {
  return listKeptSnapshots(clients.ec2Reads, { environment: adoptedEnvironment, cluster: name });
}

/** Deletes expired snapshots, except the rollback snapshots of `roots`. No run may be in progress. */
export async function pruneAdopted(
  account: Account,
  cluster: AdoptedCluster,
  roots: readonly Pick<KnownRoot, 'snapshot'>[],
): Promise<void> {
  const old = prunableSnapshots(
    await listUpgradeSnapshots(account, cluster),
    account.now().getTime(),
    new Set(),
  );
  await removeAll(account, withoutRollbackSnapshots(old, roots));
}

/**
 * Filters out the snapshots that a rollback still needs, even if expired: an upgrade that was aborted after one node may be finished months
 * later. Pure.
 */
export function withoutRollbackSnapshots<Snapshot extends Pick<KeptSnapshot, 'id'>>(
  snapshots: readonly Snapshot[],
  roots: readonly Pick<KnownRoot, 'snapshot'>[],
): readonly Snapshot[] {
  return snapshots.filter(({ id }) => !roots.some(({ snapshot }) => snapshot === id));
}

/** Deletes all of a cluster's snapshots, or lists them with the command that deletes them. */
export async function leaveSnapshots(
  account: Account,
  cluster: AdoptedCluster,
  what: 'keep' | 'remove',
): Promise<void> {
  const all = await listUpgradeSnapshots(account, cluster);
  if (what === 'remove') {
    await removeAll(account, all);
    return;
  }
  if (all.length === 0) return;
  const ids = all.map(({ id }) => id);
  account.say(`snapshots from before upgrades remain, and Moult will not remove them: ${ids.join(', ')}`);
  account.say(`to remove them: ${formatAwsCommand(account.region, 'ec2 delete-snapshot --snapshot-id ID')}`);
}

async function removeAll({ clients, say }: Account, snapshots: readonly KeptSnapshot[]): Promise<void> {
  for (const { id, node } of snapshots) {
    await removeResource(clients.ec2, { kind: 'snapshot', id });
    say(`snapshot ${id} of ${node} is removed`);
  }
}

import {
  listClusterInstances,
  poll,
  removeResource,
  startSnapshot,
  tagKeys,
  tagOf,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { applyStack } from '../provisioned/rollout/apply-stack.js';
import { buildConnectionTarget } from '../provisioned/rollout/open-run.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import {
  clusterId,
  secretsOf,
  type CommandSession,
  type AccountSession,
} from '../provisioned/session/cluster-session.js';
import { listInitialisedVolumes } from '../provisioned/stack/initialised-volumes.js';
import { type LeasedSession, withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { keptMs } from '../rollout/local-snapshots.js';
import { waitForSnapshot } from './volume-backup.js';

/** Timeout for deleting the volumes (ms). EC2 can take several minutes to delete one. */
const deletionMs = 1_800_000;

interface DataVolume {
  readonly id: string;
  readonly node: string;
  readonly isDeleting: boolean;
}

/**
 * Replaces the data volumes of a cluster without instances by blank ones, because members may be unable to start from the old data. The
 * cluster keeps its addresses and CAs. Idempotent.
 */
export async function replaceVolumes(session: CommandSession, restore: string): Promise<void> {
  const { stack } = await readProvisioned(session);
  const hasVolumes = (await listDataVolumes(session)).length > 0;
  // A destroyed cluster's IP addresses are recorded only on its volumes, so the Terraform stack is applied before they are deleted.
  const description = stack ?? (hasVolumes ? (await applyStack(session)).description : null);
  await withClusterLease(session, (leased) => discardData(leased, description, restore));
  if (description !== null) await applyStack(session);
}

/** Safety rule: volumes are deleted only after the snapshots of all of them are complete, and only while the cluster has no instance. */
export async function discardData(
  leased: LeasedSession,
  stack: ClusterDescription | null,
  restore: string,
): Promise<void> {
  const { session } = leased;
  if ((await listClusterInstances(session.clients.ec2Reads, clusterId(session))).length > 0)
    throw CommandFailed.of('under-way', 4, 'Another command has started instances.', session.hints.again);
  if (stack !== null) await discardVolumes(leased, stack, restore);
  await secretsOf(session).operators.delete(session.release.service.backup?.issuedSecrets ?? []);
}

async function discardVolumes(
  leased: LeasedSession,
  stack: ClusterDescription,
  restore: string,
): Promise<void> {
  const { session, signals } = leased;
  const { ec2 } = session.clients;
  const site = { ...stack, tags: (await buildConnectionTarget(session, stack)).tags };
  const keepUntil = new Date(session.now().getTime() + keptMs).toISOString();
  const tags = { [tagKeys.plan]: restore, [tagKeys.keepUntil]: keepUntil };
  const volumes = (await listDataVolumes(session)).filter(({ isDeleting }) => !isDeleting);
  const snapshots: string[] = [];
  for (const { id, node } of volumes) {
    const snapshot = await startSnapshot(ec2, site, { volume: id, node, tags });
    session.say(`the previous data of ${node} is in ${snapshot}`);
    snapshots.push(snapshot);
  }
  for (const snapshot of snapshots) await waitForSnapshot(leased, snapshot);
  for (const { id } of volumes) await removeResource(ec2, { kind: 'volume', id }, signals.leave);
  // Waits until the volumes are gone, because Terraform would not recreate one that is still being deleted.
  await poll(
    async () =>
      (await listDataVolumes(session)).length === 0
        ? { kind: 'done', value: null }
        : { kind: 'not-yet', because: 'deleting' },
    { what: 'the old volumes to be deleted', everyMs: 2_000, deadlineMs: deletionMs, signal: signals.leave },
  );
}

async function listDataVolumes(session: AccountSession): Promise<readonly DataVolume[]> {
  return (await listInitialisedVolumes(session))
    .filter(({ State }) => State !== 'deleted')
    .map(({ VolumeId: id = '', State, Tags }) => ({
      id,
      node: tagOf(Tags, tagKeys.node) ?? '',
      isDeleting: State === 'deleting',
    }));
}

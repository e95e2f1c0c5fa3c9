import { listClusterInstances, tagKeys, tagOf } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import { readRestoreBlocker } from '../state/restore-record.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { chooseImage } from '../provisioned/session/choose-image.js';
import {
  recordsOf,
  clusterId,
  type AccountSession,
  type ClusterSession,
} from '../provisioned/session/cluster-session.js';
import { readRunningStack } from './cluster-state.js';
import { refuseIncompatible } from './compatibility.js';
import { readRestoreTarget } from './restorable-backups.js';
import type { Restorable } from './stored-backups.js';

/** The image that a restored cluster runs. */
interface RestoredImage {
  readonly serviceVersion: string;
  /** Present if instances with another image must be replaced. */
  readonly images?: readonly string[];
}

/**
 * Refuses a backup that the running cluster cannot load. A restore does not begin on nodes of another release. One that has begun brings
 * them back to its own, because it refuses the commands that would finish their upgrade.
 */
export async function checkCluster(
  session: ClusterSession,
  backup: Omit<Restorable, 'read'>,
): Promise<RestoredImage> {
  const { clients, config, release, hints } = session;
  const stack = await readRunningStack(session);
  const { situation } = await readProvisioned(session);
  const releases = situation.kind === 'created' ? situation.releases : [];
  const other = [stack.release, ...releases].find((one) => one !== release.name);
  const hasBegun = await hasStoppedMembers(session);
  if (other !== undefined && !hasBegun) {
    const because = `The cluster runs ${other}. Restore it with that release, finish its upgrade first, or terminate its instances and restore again.`;
    throw CommandFailed.of('other-release', 4, because, hints.other('status'));
  }
  const imageId = stack.release === release.name ? stack.imageId : (config.imageId ?? null);
  const { serviceVersion, image } = await chooseImage(clients.ec2Reads, release, imageId, hints);
  refuseIncompatible(session, backup, await readRestoreTarget(session, stack, serviceVersion));
  const instances = hasBegun ? await listClusterInstances(clients.ec2Reads, clusterId(session)) : [];
  const isMixed = instances.some(
    ({ tags }) => (tagOf(tags, tagKeys.release) ?? release.name) !== release.name,
  );
  return isMixed ? { serviceVersion, images: [image.id] } : { serviceVersion };
}

async function hasStoppedMembers(session: AccountSession): Promise<boolean> {
  const entry = await readRestoreBlocker(recordsOf(session));
  return entry !== null && entry.stage !== 'create' && entry.stage !== 'prepare';
}

import { listClusterInstances } from '@moult/aws/internal';
import { type ClusterDescription, planAddresses } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { keepsData } from '../../rollout/backup-choice.js';
import { mayHoldVersion, refuseDamagingVersion } from '../../rollout/damaging-version.js';
import type { ChosenImage } from '../session/choose-image.js';
import {
  clusterId,
  isProductionSession,
  type AccountSession,
  type ClusterSession,
} from '../session/cluster-session.js';
import type { ChosenSpec } from './choose-spec.js';
import { readVolumeVersions } from './initialised-volumes.js';
import { nameSetting } from '../../account/settings/sources.js';

/** What exists of a cluster before Terraform is applied. */
interface Existing {
  readonly stack: ClusterDescription | null;
  /** Whether `destroy` has kept data volumes. */
  readonly holdsData: boolean;
}

/**
 * Refuses to create a cluster with a version or a size that is known to be unsafe, or to start its data with such a version. The cluster of
 * a rehearsal is exempt, because it must match an existing one. A restore checks its version itself, before it discards any data.
 * @throws {CommandFailed} (4)
 */
export async function refuseUnsafeCreation(
  session: ClusterSession,
  { spec, image }: ChosenSpec,
  { stack, holdsData }: Existing,
): Promise<void> {
  if (session.isRestoreTarget === true || session.lifetime.kind === 'throwaway') return;
  // A repair applies Terraform with the image that the stack has, whichever the nodes get. Its plan is checked later.
  if (stack?.imageId !== image.image.id) await refuseDamagingStart(session, image, stack);
  const isNew = stack === null && !holdsData;
  if (isNew && session.release.service.provisioning?.allNodesVote === true) refuseZoneMajority(session, spec);
}

/**
 * Refuses to start production on a version that damages data, unless the cluster already has it. A cluster with instances is left to the
 * check of its plan, which knows the members' versions.
 * @throws {CommandFailed} (4)
 */
export async function refuseDamagingStart(
  session: AccountSession,
  { image, serviceVersion }: ChosenImage,
  stack: ClusterDescription | null,
): Promise<void> {
  const { clients, release } = session;
  if (!isProductionSession(session) || !keepsData(session)) return;
  if (release.service.findDataDamage?.(serviceVersion) === undefined) return;
  if (stack !== null && (await listClusterInstances(clients.ec2Reads, clusterId(session))).length > 0) return;
  const lastUsed = await readVolumeVersions(session);
  const hasVersion =
    lastUsed.length > 0 ? mayHoldVersion(lastUsed, serviceVersion) : stack?.imageId === image.id;
  if (!hasVersion) refuseDamagingVersion(release.service, serviceVersion);
}

/** Safety rule: the voters keep their majority if any one zone is lost. */
function refuseZoneMajority({ hints }: AccountSession, spec: ChosenSpec['spec']): void {
  const { nodes } = planAddresses(spec);
  const most = Math.max(...spec.zones.map((zone) => nodes.filter((node) => node.zone === zone).length));
  if (2 * most < nodes.length) return;
  throw CommandFailed.of(
    'unsafe-size',
    4,
    `${String(most)} of ${String(nodes.length)} voters would be in one zone, so the loss of that zone would end the quorum. Set ${nameSetting('nodes', hints)} to ${String(nodes.length - 1)} or ${String(nodes.length + 1)}.`,
  );
}

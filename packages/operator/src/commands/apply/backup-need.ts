import { chooseImage } from '../../provisioned/session/choose-image.js';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';
import { observeDataVersions } from '../../provisioned/rollout/data-versions.js';
import type { ProvisionedCluster } from '../../provisioned/rollout/provisioned-cluster.js';
import { isLockedOut } from '../../provisioned/stack/choose-spec.js';
import { readVolumeVersions } from '../../provisioned/stack/initialised-volumes.js';
import { type BackupNeed, explainNoBackup, keepsData } from '../../rollout/backup-choice.js';
import { isBare, isOngoing } from '../../rollout/situation.js';
import { assessVersionStep, type DataVersions } from '../../rollout/version-step.js';
import { type Deployed, releaseName } from '../../state/deployment-record.js';
import type { Running } from '../../locate/running.js';

/** A change that keeps the number of nodes. */
interface Upgrade {
  readonly session: ClusterSession;
  readonly managed: ProvisionedCluster;
  readonly running: Running;
  /** The deployment that a rollback would return to. Null if none is recorded. */
  readonly from: Deployed | null;
  readonly wanted: Deployed;
  /** Whether every instance already runs the wanted definition. */
  readonly isDeployed: boolean;
}

/** What decides whether a backup precedes an upgrade. */
export interface UpgradeBackupNeed extends BackupNeed {
  /** Set if no member has told its version, so that the members decide again once Terraform has opened SSH. */
  readonly isProvisional?: boolean;
}

/**
 * Reads whether a change needs a backup. Safety rule: the data decides, because a command that has failed or was aborted leaves a recorded
 * definition that the data does not have. Larger volumes leave the data as it is, and may repair a full one.
 */
export async function readBackupNeed(upgrade: Upgrade): Promise<UpgradeBackupNeed> {
  const { session, managed, wanted, isDeployed } = upgrade;
  const { clients, release, hints } = session;
  // A resumed run may have to bring a node back, which must not depend on a backup.
  if (isOngoing(managed.situation))
    return { isIrreversible: false, whyNoBackup: 'an unfinished run is resumed' };
  const { serviceVersion } = await chooseImage(clients.ec2Reads, release, wanted.imageId, hints);
  const versions = keepsData(session) ? await readDataVersions(upgrade) : { running: [], lastUsed: [] };
  const step = assessVersionStep(versions, serviceVersion, release.service);
  if (isBare(managed.situation)) return { ...step, whyNoBackup: 'no instance is running' };
  const isIrreversible = step.isIrreversible || (keepsData(session) && isTakeover(upgrade));
  const isProvisional = keepsData(session) && versions.running.length === 0;
  // Such an apply only opens SSH to another address or repairs the cluster, and a repair must not depend on a backup.
  const changesNothing = isDeployed && !isIrreversible;
  return {
    ...step,
    isIrreversible,
    isProvisional,
    whyNoBackup: changesNothing
      ? 'the cluster already runs this definition'
      : explainNoBackup(release.service),
  };
}

/** Whether no instance was launched from a definition that a rollback could return to, and the change has reached none. Pure. */
function isTakeover({ running, from, wanted }: Upgrade): boolean {
  const known = [releaseName(wanted), ...(from === null ? [] : [releaseName(from)])];
  return !running.releases.some((release) => known.includes(release));
}

/** Asks the members, or else the volumes. The recorded definition stands in only for a volume without a tag. */
async function readDataVersions(upgrade: Upgrade): Promise<DataVersions> {
  const observed = await observeIfReachable(upgrade);
  if (observed !== null && observed.running.length > 0) return observed;
  const recorded = upgrade.from?.definition.service.version;
  const tags = await readVolumeVersions(upgrade.session);
  return { running: [], lastUsed: tags.flatMap((version) => version ?? recorded ?? []) };
}

async function observeIfReachable({ session, managed }: Upgrade): Promise<DataVersions | null> {
  const { stack, situation } = managed;
  if (stack === null || isBare(situation) || (await isLockedOut(session, stack))) return null;
  // A failure must not block the change that cures it, such as the growth of a full volume. The members are asked again before the rollout.
  return observeDataVersions(session, stack).catch(() => null);
}

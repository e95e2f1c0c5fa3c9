import { CommandFailed } from '@moult/service';
import { admitSession } from '../../provisioned/session/admit-session.js';
import {
  type ClusterSession,
  clusterLabel,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import { hasBusyVolume } from '../../provisioned/stack/volume-changes.js';
import type { Confirm } from '../../rollout/confirm-write-loss.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { keepsInstances } from '../../state/deployment-record.js';
import { recordDeployment } from '../apply/record-deployment.js';
import {
  deployedSession,
  withRunningKeyPair,
  requireRecord,
  openRecordedSsh,
} from '../../locate/recorded-sessions.js';
import { applyClusterSettings } from '../apply/settings-change.js';
import { withManagedAdopted } from '../../adopted/with-managed.js';
import { rollback } from '../../provisioned/rollout/operate.js';
import { rollBackCluster } from '../../rollout/rollback.js';
import { checkBackup } from '../check-backup.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Returns the cluster to its previous definition, image or release. */
export async function runProvisioned(
  cluster: OpenProvisioned,
  { previousRelease }: CommandRequest,
): Promise<void> {
  const { definition, session, confirm } = cluster;
  if (definition === null)
    return rollback(session, confirm, previousRelease === true ? 'previous-release' : 'previous-image');
  await rollBackDefined(definition, session, confirm);
  await checkBackup(cluster);
}

/** Restores the root volumes from before the last upgrade. */
export function runAdopted(adopted: OpenAdopted, request: CommandRequest): Promise<void> {
  return withManagedAdopted(adopted, request, (managed) => rollBackCluster(managed));
}

/** Returns an environment to the definition and the image that it ran before the last `apply`. Edits in `moult.config.ts` are ignored. */
export async function rollBackDefined(
  cluster: DefinedCluster,
  opened: ClusterSession,
  confirm: Confirm,
): Promise<void> {
  const record = await requireRecord(opened);
  const { current, previous } = record;
  if (previous === null) {
    const because = `${clusterLabel(opened.config)} has no earlier definition to roll back to.`;
    throw CommandFailed.of('nothing-to-roll-back', 1, because);
  }
  if (previous.definition.nodes !== current.definition.nodes) {
    const because = 'The last change was a resize, which rollback never undoes: edit nodes, and apply that.';
    throw CommandFailed.of('resize-refused', 4, because, opened.hints.other('plan'));
  }
  const running = await withRunningKeyPair(cluster, opened);
  const session = await admitSession(
    deployedSession(running, opened, { to: current, from: previous }),
    'rollback',
  );
  const volumes = await chooseVolumes(session);
  await openRecordedSsh(cluster, { ...opened, operations: session.operations });
  const recordRollback = async (leased: ClusterSession): Promise<void> => {
    // Records the rollback only when Terraform applies the previous definition. Terraform may apply the current one first, only to allow
    // SSH from this machine for a stopped run.
    if (leased.release === session.release) return;
    await recordDeployment(leased, { ...record, direction: 'back' });
  };
  // A rollback that keeps the instances is recorded only once Terraform has applied it, so that `repair` does not repeat one that failed.
  const hooks = keepsInstances(record) ? { afterApply: recordRollback } : { beforeApply: recordRollback };
  await rollback(session, confirm, 'previous-release', { ...hooks, volumes });
  opened.say('revert moult.config.ts and moult.lock.json too, or the next apply upgrades again');
  const { sizeGiB } = current.definition.volume;
  if (sizeGiB > previous.definition.volume.sizeGiB)
    opened.say(`keep volume.sizeGiB at ${String(sizeGiB)}, because volumes cannot shrink`);
  return applyClusterSettings({ ...session, release: session.release.previous ?? session.release }, 'exempt');
}

/** Keeps the data volumes as they are while EC2 would refuse to modify them, because a rollback must not wait hours for that. */
async function chooseVolumes(session: AccountSession): Promise<'kept' | 'modified'> {
  if (!(await hasBusyVolume(session))) return 'modified';
  session.say(
    'the data volumes keep their settings until the next apply, because EC2 is still modifying them',
  );
  return 'kept';
}

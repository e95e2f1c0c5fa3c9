import type { Selection } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { create } from '../../provisioned/rollout/create.js';
import { rollback } from '../../provisioned/rollout/operate.js';
import { replace } from '../../provisioned/rollout/replace.js';
import { applyStack } from '../../provisioned/rollout/apply-stack.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { type ClusterSession, clusterLabel, recordsOf } from '../../provisioned/session/cluster-session.js';
import { isLockedOut } from '../../provisioned/stack/choose-spec.js';
import { hasBusyVolume } from '../../provisioned/stack/volume-changes.js';
import type { Confirm } from '../../rollout/confirm-write-loss.js';
import { isOngoing } from '../../rollout/situation.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import {
  type DeploymentRecord,
  keepsInstances,
  readDeployment,
  releaseName,
} from '../../state/deployment-record.js';
import { recordDeployment } from '../apply/record-deployment.js';
import { deployedSession, loadRecordedSession, withRunningKeyPair } from '../../locate/recorded-sessions.js';
import { applyClusterSettings } from '../apply/settings-change.js';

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
  await openSsh(cluster, { ...opened, operations: session.operations });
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
async function chooseVolumes(session: ClusterSession): Promise<'kept' | 'modified'> {
  if (!(await hasBusyVolume(session))) return 'modified';
  session.say(
    'the data volumes keep their settings until the next apply, because EC2 is still modifying them',
  );
  return 'kept';
}

/** Replaces failed nodes, using the definition that the environment runs. Edits in `moult.config.ts` are ignored. */
export async function repairDefined(cluster: DefinedCluster, opened: ClusterSession): Promise<void> {
  const record = await requireRecord(opened);
  const session = await admitSession(await loadRecordedSession(cluster, opened), 'create');
  const { stack, situation } = await readProvisioned(session);
  // Refuses to repair a destroyed cluster, whose deployment record still exists as long as its data volumes do.
  if (stack === null) throw noCluster(session);
  if (situation.kind === 'created' && situation.releases.length > 1) {
    const because = `The nodes run ${situation.releases.join(' and ')}. Finish the upgrade with apply, or undo it with rollback: both replace failed nodes first.`;
    throw CommandFailed.of('other-release', 4, because, session.hints.other('rollback'));
  }
  const beforeApply = async (leased: ClusterSession): Promise<void> => {
    const { current, previous } = record;
    // Updates the deployment record to say whether the repair uses the current or the previous definition. The record may be wrong if an
    // upgrade or a rollback stopped before it replaced a node.
    if (previous === null || releaseName(previous) === releaseName(current)) return;
    const direction = leased.release.name === releaseName(current) ? 'forward' : 'back';
    if (direction !== record.direction) await recordDeployment(leased, { ...record, direction });
  };
  await create(session, [], { beforeApply });
}

/** Replaces the instances of the named nodes, using the definition that they ran. Edits in `moult.config.ts` are ignored. */
export async function replaceDefined(
  cluster: DefinedCluster,
  opened: ClusterSession,
  { only, confirm }: { readonly only: Selection; readonly confirm: Confirm },
): Promise<void> {
  const { current, previous } = await requireRecord(opened);
  const recorded = await loadRecordedSession(cluster, opened);
  // A node may have run the current or the previous definition. If they differ, the session is built with both, so that each node keeps its
  // own.
  const hasTwo = previous !== null && releaseName(previous) !== releaseName(current);
  const running = await withRunningKeyPair(cluster, opened);
  return replace(
    hasTwo ? deployedSession(running, recorded, { to: current, from: previous }) : recorded,
    only,
    confirm,
  );
}

/** Opens SSH for a finalization, and returns the session of the definition that the environment runs. */
export async function prepareFinalization(
  cluster: DefinedCluster,
  opened: ClusterSession,
): Promise<ClusterSession> {
  if (cluster.service.finalization !== undefined)
    await openSsh(cluster, await admitSession(opened, 'finalize'));
  return loadRecordedSession(cluster, opened);
}

/** Allows SSH from this machine without changing the definition, so that the members can be checked before anything else is changed. */
async function openSsh(cluster: DefinedCluster, opened: ClusterSession): Promise<void> {
  const session = await loadRecordedSession(cluster, opened);
  const { stack, situation } = await readProvisioned(session);
  // Terraform is not applied during an unfinished run, because a rollback first resumes that run, which opens SSH itself.
  if (stack !== null && !isOngoing(situation) && (await isLockedOut(session, stack)))
    await applyStack(session);
}

async function requireRecord(session: ClusterSession): Promise<DeploymentRecord> {
  const record = await readDeployment(recordsOf(session));
  if (record === null) throw noCluster(session);
  return record;
}

function noCluster({ config, hints }: ClusterSession): CommandFailed {
  const because = `${clusterLabel(config)} does not exist, or was not created from a definition.`;
  return CommandFailed.of('no-cluster', 4, because, hints.other('apply'));
}

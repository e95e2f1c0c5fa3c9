import { createOldImageRefusal } from '../../backup/point-in-time.js';
import type { CommandSession } from '../../provisioned/session/cluster-session.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { applyChange } from '../apply/plan-and-apply.js';
import { readProvisionedChange } from '../apply/provisioned-change.js';
import { applyClusterSettings } from '../apply/settings-change.js';
import { abandonRestore } from '../../backup/abandon-restore.js';
import { restore, type RestoreRequest } from '../../backup/restore.js';
import {
  loadRecordedSession,
  resolveWantedDeployment,
  deployedSession,
} from '../../locate/recorded-sessions.js';
import type { OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Restores a backup or a point in time, recovers from a survivor, or abandons an unfinished restore. */
export async function runProvisioned(
  { definition: cluster, session: opened, confirm }: OpenProvisioned<CommandSession>,
  { id, from, to, fromSurvivor, abandon }: CommandRequest,
): Promise<void> {
  const request = { id, from, to, fromSurvivor, confirm };
  if (abandon === true) return abandonRestore(opened);
  if (cluster === null || fromSurvivor === true) return restore(opened, request);
  // A cluster without instances is first created from the working tree's definition.
  const creator: RestoreRequest['creator'] = async () => {
    requireCopySupport(cluster, request);
    const to = await resolveWantedDeployment(cluster, opened);
    const target: CommandSession = { ...opened, recorded: undefined, isRestoreTarget: true };
    return {
      session: deployedSession(cluster, target, { to, from: null }),
      // Skips the confirmation prompt of `apply`, because the user's confirmation of the restore covered creating the cluster.
      create: async () =>
        applyChange(await readProvisionedChange(cluster, target), {
          confirm: () => Promise.resolve(true),
        }),
    };
  };
  await restore(opened, { ...request, creator });
  // A backup brings its own cluster settings.
  return applyClusterSettings(await loadRecordedSession(cluster, opened), 'exempt');
}

/**
 * Refuses to create a copy from another environment's archive with an image that cannot read it. Pure.
 * @throws {CommandFailed} (4)
 */
function requireCopySupport(
  { environment, service, pinned, hints }: DefinedCluster,
  { from, to }: Pick<RestoreRequest, 'from' | 'to'>,
): void {
  const program = service.backup?.archive?.copyProgram;
  if (to === undefined || (from ?? environment) === environment || program === undefined || pinned === null)
    return;
  if (pinned.guestScripts?.[program] === undefined)
    throw createOldImageRefusal(`The pinned image ${pinned.imageId}`, hints);
}

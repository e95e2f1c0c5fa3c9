import { upgrade } from '../provisioned/rollout/operate.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { StackRequest } from '../provisioned/stack/stack-request.js';
import { keepsData } from '../rollout/backup-choice.js';
import { backUpIfIrreversible } from './version-step-backup.js';

/** Upgrades a cluster to a ready-made release, or resumes an upgrade. It takes a backup before a step that `rollback` cannot undo. */
export function upgradeWithBackup(session: ClusterSession): Promise<void> {
  const beforeRollout: StackRequest['beforeRollout'] = async (applied, stack) => {
    if (keepsData(applied)) await backUpIfIrreversible(applied, stack, applied.backup);
  };
  return upgrade(session, { beforeRollout });
}

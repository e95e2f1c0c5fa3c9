import { upgrade } from '../provisioned/rollout/operate.js';
import type { StackRequest } from '../provisioned/stack/stack-request.js';
import { keepsData } from '../rollout/backup-choice.js';
import { backUpIfIrreversible } from './version-step-backup.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';

/** Upgrades a cluster to a ready-made release, or resumes an upgrade. It takes a backup before a step that `rollback` cannot undo, unless that is declined. */
export function upgradeWithBackup(session: ClusterSession, requested?: false): Promise<void> {
  const beforeRollout: StackRequest['beforeRollout'] = async (applied, stack) => {
    if (keepsData(applied)) await backUpIfIrreversible(applied, stack, requested);
  };
  return upgrade(session, { beforeRollout });
}

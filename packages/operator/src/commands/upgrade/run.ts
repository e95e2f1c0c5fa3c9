import { withManagedAdopted } from '../../adopted/with-managed.js';
import { backUpIfIrreversible } from '../../backup/version-step-backup.js';
import { upgrade } from '../../provisioned/rollout/operate.js';
import { keepsData } from '../../rollout/backup-choice.js';
import { findProjectFolder } from '../../account/settings/project-folder.js';
import { refuseUnrehearsedUpgrade } from '../../locate/adopted-guard.js';
import { upgradeCluster } from '../../rollout/upgrade.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Upgrades the cluster to the release, or resumes. It takes a backup before a step that `rollback` cannot undo, unless that is declined. */
export function runProvisioned({ session }: OpenProvisioned, { backup }: CommandRequest): Promise<void> {
  return upgrade(session, {
    beforeRollout: async (applied, stack) => {
      if (keepsData(applied))
        await backUpIfIrreversible(applied, stack, backup === false ? false : undefined);
    },
  });
}

/** Upgrades the cluster to an image, or resumes. */
export function runAdopted(adopted: OpenAdopted, request: CommandRequest): Promise<void> {
  const { id: account, region, environment } = adopted.account;
  return withManagedAdopted(adopted, request, async (managed) => {
    await refuseUnrehearsedUpgrade(
      { name: adopted.cluster.name, account, region, image: request.image, managed },
      { args: [], options: { ...request }, environment, folder: findProjectFolder() },
    );
    await upgradeCluster(managed);
  });
}

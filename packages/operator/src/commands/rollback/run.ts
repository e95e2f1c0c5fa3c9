import { withManagedAdopted } from '../../adopted/with-managed.js';
import { rollBackDefined } from './rollback-defined.js';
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

import { type ClusterSession, recordsLocation } from '../session/cluster-session.js';
import { CommandFailed } from '@moult/service';
import { stateOfOwner, readOwner } from './terraform-owner.js';

/**
 * Refuses to work beside a terraform that still does, whatever became of its runner and its lease.
 * @throws {CommandFailed} (3) naming its runner.
 */
export async function refuseRunningTerraform(session: ClusterSession): Promise<void> {
  const owner = await readOwner(session.clients.s3, recordsLocation(session));
  const others = owner?.processes.filter(({ pid }) => pid !== process.pid) ?? [];
  if (owner === null || stateOfOwner({ processes: others }) !== 'alive') return;
  throw CommandFailed.of(
    'terraform-running',
    3,
    `Terraform of ${owner.holder} still works on this cluster: wait until it has ended.`,
    session.typed.again,
  );
}

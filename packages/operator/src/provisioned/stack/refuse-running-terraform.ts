import { CommandFailed } from '@moult/service';
import { stateOfOwner, readOwner } from './terraform-owner.js';
import type { RunRecords } from '../../state/current-run.js';
import type { CommandHints } from '../../messages/command-hints.js';

/**
 * Refuses while another Terraform process is running, even if its runner has exited and its lease has expired.
 * @throws {CommandFailed} (3) naming its runner.
 */
export async function refuseRunningTerraform({ s3, place }: RunRecords, hints: CommandHints): Promise<void> {
  const owner = await readOwner(s3, place);
  const others = owner?.processes.filter(({ pid }) => pid !== process.pid) ?? [];
  if (owner === null || stateOfOwner({ processes: others }) !== 'alive') return;
  throw CommandFailed.of(
    'terraform-running',
    3,
    `The Terraform process of ${owner.holder} is still running on this cluster: wait until it exits.`,
    hints.again,
  );
}

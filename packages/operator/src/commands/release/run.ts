import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { removeObjects } from '@moult/aws/internal';
import { observeCurrentRun } from '../../state/current-run.js';
import {
  describeUnfinished,
  readFinalizations,
  unfinishedFinalization,
} from '../../state/finalization-record.js';
import { listRecords } from '../../state/records.js';
import type { Account } from '../../adopted/cluster/account.js';
import type { AdoptedCluster } from '../../adopted/cluster/record.js';
import { leaveSnapshots } from '../../adopted/old-snapshots.js';
import { rememberRoots } from '../../adopted/remembered-roots.js';
import { undoLines } from '../../messages/describe-run-end.js';
import { removeSentinels } from '../../adopted/sentinels.js';
import { resumeGroups } from '../../adopted/suspended-groups.js';
import { runRecordsOf, withAdoptedLease } from '../../adopted/with-adopted-lease.js';
import type { CommandRequest } from './index.js';
import type { Adopted } from '../../adopted/with-managed.js';

/**
 * Deletes a cluster's adoption record, and keeps the history of its root volumes. Its instances, volumes and tags are not changed.
 * @throws {CommandFailed} (4) while a run is unfinished; (3) while another command holds the lease.
 */
export function runAdopted(
  { account, cluster }: Adopted,
  { deleteSnapshots }: CommandRequest,
): Promise<void> {
  const snapshots = deleteSnapshots === true ? 'remove' : 'keep';
  return withAdoptedLease(account, { cluster, command: 'release' }, (leased) =>
    removeRecords(leased, cluster, snapshots),
  );
}

async function removeRecords(
  account: Account,
  cluster: AdoptedCluster,
  snapshots: 'keep' | 'remove',
): Promise<void> {
  const records = runRecordsOf(account, cluster);
  const last = await observeCurrentRun(records);
  const finalization = unfinishedFinalization(await readFinalizations(records));
  if (finalization !== null)
    account.say(
      `warning: the ${describeUnfinished(finalization)}. Finish it by hand, and do not roll the cluster back.`,
    );
  for (const line of undoLines(last.progress.undos, 'Undo it by hand')) account.say(line);
  await resumeGroups(account, cluster);
  await removeSentinels(account, cluster);
  await leaveSnapshots(account, cluster, snapshots);
  // The service's snapshots on this machine contain all its data, including tokens, so they are deleted too or the user is told about them.
  const own = join(account.folder, cluster.name, 'snapshots');
  if (snapshots === 'remove') await rm(own, { recursive: true, force: true });
  else if (existsSync(own))
    account.say(`the service's own snapshots stay in ${own}, with all its data: remove them`);
  await rememberRoots(account, cluster, last.progress);
  await removeObjects(
    records.s3,
    records.place,
    listRecords('onRelease', 'kept').map((name) => records.place.prefix + name),
  );
  account.say(
    `${cluster.name} is no longer adopted: its record was deleted, and the cluster was not changed`,
  );
}

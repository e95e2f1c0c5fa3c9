import { CommandFailed } from '@moult/service';
import { describeOperation } from '../state/describe-operation.js';
import { readRestoreBlocker, readUnfinishedRestore } from '../state/restore-record.js';
import { recordsOf, type CommandSession } from '../provisioned/session/cluster-session.js';
import { withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { isPointInTime } from './point-in-time.js';
import { remountVolumes } from './restore-instances.js';
import { recordStage } from './restore-run.js';
import { SourceArchive } from './source-archive.js';
import { removeRestoreLeftovers } from './staged-copies.js';

/** Ends an unfinished restore where it is, so that another source can be restored or the cluster repaired. */
export async function abandonRestore(session: CommandSession): Promise<void> {
  await withClusterLease(session, async (leased) => {
    const entry = await readUnfinishedRestore(recordsOf(leased.session));
    if (entry === null) throw CommandFailed.of('no-run', 1, 'There is no unfinished restore.');
    const { environment, id } = entry.backup;
    // This comes first, so that the command can be repeated if it fails.
    if (isPointInTime(id) && environment !== session.config.environment)
      await new SourceArchive(leased.session, environment).close();
    // Released versions did not mark their loads.
    const isMixed = entry.stage === 'load' && session.release.service.backup?.loader.kind === 'offline';
    await recordStage(leased.session, entry, 'abandoned', isMixed ? { mixed: true } : {});
    await removeRestoreLeftovers(leased, entry);
    if (entry.stage === (entry.recovery === undefined ? 'stop' : 'prepare'))
      await remountVolumes(leased, entry.restore);
  });
  const blocker = await readRestoreBlocker(recordsOf(session));
  session.say(
    blocker === null
      ? 'The restore is abandoned. Members may be stopped.'
      : describeOperation({ kind: 'restore', entry: blocker }),
  );
}

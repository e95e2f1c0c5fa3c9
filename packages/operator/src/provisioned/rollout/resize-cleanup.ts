import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { deadlinesOf, defaultSettings, errorMessage } from '@moult/rolling-upgrade/internal';
import { poll } from '@moult/service';
import { recordsOf, type CommandSession, type AccountSession } from '../session/cluster-session.js';
import { isCleanupRecorded, recordCleanup } from '../../state/records.js';
import { withClusterLease } from '../stack/with-cluster-lease.js';
import { openObservedCluster } from './open-run.js';

/** Whether the last step of an aborted resize has yet to run. */
export async function isCleanupPending(session: AccountSession): Promise<boolean> {
  return (
    session.release.service.resize?.finish !== undefined && (await isCleanupRecorded(recordsOf(session)))
  );
}

/** Runs the last step of an aborted resize, if it is pending. */
export async function finishCleanup(given: CommandSession, stack: ClusterDescription): Promise<void> {
  if (!(await isCleanupPending(given))) return;
  await withClusterLease(given, async ({ session, signals }) => {
    await using opened = await openObservedCluster(session, stack);
    const said = new Set<string>();
    const deadlineMs = deadlinesOf(defaultSettings)['finish-resize'];
    await poll(
      async () => {
        const because = await session.release.service.resize
          ?.finish?.(opened.reach, stack)
          .then(() => undefined, errorMessage);
        if (because === undefined) return { kind: 'done', value: null };
        if (!said.has(because)) session.say(`cleanup after the resize: ${because}`);
        said.add(because);
        return { kind: 'not-yet', because };
      },
      { what: 'the cleanup', everyMs: 2_000, deadlineMs, signal: signals.leave },
    );
    await recordCleanup(recordsOf(session), 'done');
  });
}

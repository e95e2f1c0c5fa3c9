import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Halt } from '@moult/rolling-upgrade/internal';
import { findSuspect, quoteLog, readServiceLogs } from '../../rollout/diagnosis/service-log.js';
import { emptyObservation } from '../../rollout/members.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { openObservedCluster } from './open-run.js';

/**
 * Quotes the log of a server that a user's scripts have failed to start, because only that user can read the cause from it. Empty for other
 * halts and services, and in a rehearsal, which quotes the logs that it saves.
 */
export async function quoteFailedStart(
  session: ClusterSession,
  description: ClusterDescription,
  halt: Halt,
): Promise<readonly string[]> {
  const { service } = session.release;
  const source = service.rules(emptyObservation, '').sources?.start;
  const suspect = findSuspect(halt);
  if (source === undefined || suspect?.hasExited !== true || session.lifetime.kind === 'throwaway') return [];
  await using opened = await openObservedCluster(session, description);
  return quoteLog(await readServiceLogs(opened.reach, service.name, [suspect.node]), suspect, source);
}

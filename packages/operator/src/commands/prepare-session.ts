import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { type DefinedCluster, requireAccount } from '../locate/defined-cluster.js';
import { rollBackDefined } from './rollback/run.js';
import { loadRecordedSession } from '../locate/recorded-sessions.js';

/**
 * Checks the account of a new session, and adds the rollback that an alarm triggers. With `recorded`, the session gets the definition
 * that the environment runs.
 * @throws {CommandFailed} (4) in another account than the environment's.
 */
export async function prepareSession(
  cluster: DefinedCluster,
  opened: ClusterSession,
  definition: 'own' | 'recorded',
): Promise<ClusterSession> {
  requireAccount(cluster, opened.account);
  const rollBack: ClusterSession['rollBack'] = ({ writes = 'left', report = 'off' }) =>
    rollBackDefined(cluster, { ...opened, writes, report }, () => Promise.resolve(false));
  return {
    ...(definition === 'recorded' ? await loadRecordedSession(cluster, opened) : opened),
    rollBack,
  };
}

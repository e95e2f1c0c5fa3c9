import type { CommandRequest } from './index.js';
import type { OpenProvisioned } from '../command.js';
import { replace } from '../../provisioned/rollout/replace.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';
import { requireRecord, deployedSession, withRunningKeyPair } from '../../locate/recorded-sessions.js';
import { releaseName } from '../../state/deployment-record.js';

/** Gives the named nodes new instances. Edits in `moult.config.ts` are ignored. */
export async function runProvisioned(
  { definition, session, confirm }: OpenProvisioned,
  { nodes, rebuild = false }: CommandRequest,
): Promise<void> {
  return replace(
    definition === null ? session : await loadBothDefinitions(definition, session),
    { nodes, rebuild },
    confirm,
  );
}

/** A node may have run the current or the previous definition. If they differ, the session has both, so that each node keeps its own. */
async function loadBothDefinitions(
  cluster: DefinedCluster,
  recorded: ClusterSession,
): Promise<ClusterSession> {
  const { current, previous } = await requireRecord(recorded);
  if (previous === null || releaseName(previous) === releaseName(current)) return recorded;
  return deployedSession(await withRunningKeyPair(cluster, recorded), recorded, {
    to: current,
    from: previous,
  });
}

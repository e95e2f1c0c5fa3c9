import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { CheckedRollout } from '../rollout/managed-cluster.js';
import { checkRollout } from '../rollout/plan-rollout.js';

/** Runs the checks that precede an upgrade of the session's cluster. */
export async function checkUpgrade(session: ClusterSession): Promise<CheckedRollout | null> {
  const cluster = await readProvisioned(session);
  return checkRollout(cluster.forCommand('upgrade'), { intent: 'upgrade', last: cluster.last });
}

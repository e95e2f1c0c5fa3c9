import type { Confirm } from '../../rollout/confirm-write-loss.js';
import { rollBackCluster } from '../../rollout/rollback.js';
import { upgradeCluster } from '../../rollout/upgrade.js';
import { readProvisioned } from './provisioned-cluster.js';
import type { StackRequest } from '../stack/stack-request.js';
import type { ClusterSession } from '../session/cluster-session.js';

/** Upgrades the cluster to the session's release, or resumes an upgrade. */
export async function upgrade(session: ClusterSession, request?: StackRequest): Promise<void> {
  // Checks the SSH key first, so that an unusable one is reported before anything is changed.
  await session.login();
  return upgradeCluster(await readProvisioned(session, { request }));
}

/**
 * Rolls the cluster back to the image that its last run started from. If that image was not recorded, or `to` is `previous-release`, it
 * goes to the previous release. `ask` confirms a rollback that discards writes.
 */
export async function rollback(
  session: ClusterSession,
  ask?: Confirm,
  to: 'previous-image' | 'previous-release' = 'previous-image',
  request?: StackRequest,
): Promise<void> {
  await session.login();
  return rollBackCluster(await readProvisioned(session, { rollbackTo: to, request }), ask);
}

import { look } from '../gather/gather.js';
import type { ClusterHealth } from '../health/health.js';
import { judge } from '../health/judge.js';
import { pollUntil } from '@moult/member-fixture';
import type { Cluster } from './cluster.js';

/** Observes all members once and evaluates the cluster's health. */
export async function observeHealth(cluster: Cluster): Promise<ClusterHealth> {
  const clients = cluster.members.map(({ client }) => client);
  return judge(await look(clients, { now: Date.now, deadlineMs: 1_500 }));
}

/** Polls until the cluster is healthy. */
export function healthy(cluster: Cluster): Promise<ClusterHealth> {
  return pollUntil('health', async () => {
    const health = await observeHealth(cluster);
    return health.kind === 'healthy' ? health : null;
  });
}

import type { Running } from './missing-protections.js';
import type { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';

type Provisioned = Awaited<ReturnType<typeof readProvisioned>>;

/** Describes a cluster, and adds and prints the warnings of further checks. They run only if the cluster exists. */
export async function describeWithWarnings(
  { say }: Pick<ClusterSession, 'say'>,
  managed: Pick<Provisioned, 'describe' | 'stack'>,
  startChecks: (running: Running) => readonly Promise<readonly string[]>[],
): ReturnType<Provisioned['describe']> {
  const details = await managed.describe();
  const { cluster } = details;
  if (cluster === null) return details;
  const nodes = cluster.nodes.flatMap(({ node, role }) => (role === 'silent' ? [] : node));
  const warnings = (await Promise.all(startChecks({ stack: managed.stack, nodes }))).flat();
  for (const warning of warnings) say(`warning: ${warning}`);
  return { ...details, cluster: { ...cluster, warnings: [...(cluster.warnings ?? []), ...warnings] } };
}

import type { ClusterLayout, ServiceDefinition } from '@moult/service';
import { secretsOf, type AccountSession } from '../session/cluster-session.js';

/** Whether each node of a service holds only a part of the data. Pure. */
export function isPartitioned({ backup }: Pick<ServiceDefinition, 'backup'>): boolean {
  return backup?.listReplicaSets !== undefined;
}

/** Adds the node count at creation, without which {@link classifyLoss} assumes a cluster that has never grown. */
export async function addInitialSize<Stack>(session: AccountSession, stack: Stack): Promise<Stack> {
  const initialSize = await session.release.service.backup?.initialSize?.read(secretsOf(session).nodes);
  return initialSize === undefined ? stack : { ...stack, initialSize };
}

/** How many replicas the worst affected part of a partitioned service's data has lost. Other services always give `minority`. Pure. */
export function classifyLoss(
  { backup }: Pick<ServiceDefinition, 'backup'>,
  { nodes, initialSize }: Pick<ClusterLayout, 'nodes'> & { readonly initialSize?: number | undefined },
  lost: readonly string[],
): 'all' | 'majority' | 'minority' {
  const shares = (backup?.listReplicaSets?.(nodes, initialSize) ?? []).map(
    (set) => set.filter((node) => lost.includes(node)).length / set.length,
  );
  const worst = Math.max(0, ...shares);
  if (worst === 1) return 'all';
  // Neighbours in the ring also share the service's own tables, which have only two replicas.
  const neighbours = backup?.listNeighbours?.(nodes, initialSize) ?? pairConsecutiveNodes(nodes);
  const hasNeighbours =
    shares.length > 0 && neighbours.some((pair) => pair.every((node) => lost.includes(node)));
  return worst > 0.5 || hasNeighbours ? 'majority' : 'minority';
}

function pairConsecutiveNodes(nodes: ClusterLayout['nodes']): readonly (readonly string[])[] {
  return nodes.map(({ name }, at) => [name, nodes.at(at - 1)?.name ?? '']);
}

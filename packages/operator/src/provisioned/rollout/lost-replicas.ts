import type { ClusterLayout, ServiceDefinition } from '@moult/service';

/** Whether each node of a service holds only a part of the data. Pure. */
export function isPartitioned({ backup }: Pick<ServiceDefinition, 'backup'>): boolean {
  return backup?.listReplicaSets !== undefined;
}

/** How many replicas the worst affected part of a partitioned service's data has lost. Other services always give `minority`. Pure. */
export function classifyLoss(
  { backup }: Pick<ServiceDefinition, 'backup'>,
  { nodes }: Pick<ClusterLayout, 'nodes'>,
  lost: readonly string[],
): 'all' | 'majority' | 'minority' {
  const shares = (backup?.listReplicaSets?.(nodes) ?? []).map(
    (set) => set.filter((node) => lost.includes(node)).length / set.length,
  );
  const worst = Math.max(0, ...shares);
  if (worst === 1) return 'all';
  // Neighbours in the ring also share the service's own tables, which have only two replicas.
  const hasNeighbours =
    shares.length > 0 &&
    nodes.some(({ name }, at) => lost.includes(name) && lost.includes(nodes.at(at - 1)?.name ?? ''));
  return worst > 0.5 || hasNeighbours ? 'majority' : 'minority';
}

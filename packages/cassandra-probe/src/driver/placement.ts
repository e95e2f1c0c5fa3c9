import { quorumOf, type ReplicaGroup } from '@moult/rolling-upgrade';
import type { Replication, Ring, RingEntry } from '../client/ring.js';

/** Moult's own keyspace. It has one replica, so that a node's sentinel is on that node alone. */
export const sentinelKeyspace = 'moult';

/** Keyspaces whose unavailability fails no request of an application. */
const dispensable: ReadonlySet<string> = new Set([sentinelKeyspace, 'system_distributed', 'system_traces']);

/** The replicas of the range that ends with `entries[at]`, as one list for each data centre. Empty for a keyspace that is local to each node. */
export function replicasOf(
  entries: readonly RingEntry[],
  at: number,
  replication: Replication,
): readonly (readonly string[])[] {
  const { class: strategy = '', ...factors } = replication;
  const clockwise = [...entries.slice(at), ...entries.slice(0, at)];
  if (strategy.endsWith('SimpleStrategy'))
    return [firstNodes(clockwise, parseInt(factors['replication_factor'] ?? ''))];
  if (!strategy.endsWith('NetworkTopologyStrategy')) return [];
  return Object.entries(factors)
    .map(([name, factor]) =>
      acrossRacks(
        clockwise.filter(({ datacenter }) => datacenter === name),
        parseInt(factor),
      ),
    )
    .filter((nodes) => nodes.length > 0);
}

function firstNodes(clockwise: readonly RingEntry[], factor: number): readonly string[] {
  const nodes = new Set<string>();
  for (const { node } of clockwise) if (nodes.size < factor) nodes.add(node);
  return [...nodes];
}

/** A rack is used a second time only as often as the factor exceeds the number of racks. */
function acrossRacks(clockwise: readonly RingEntry[], factor: number): readonly string[] {
  let repeats = factor - new Set(clockwise.map(({ rack }) => rack)).size;
  const [nodes, racks] = [new Set<string>(), new Set<string>()];
  for (const { node, rack } of clockwise) {
    if (nodes.size >= factor) break;
    if (nodes.has(node) || (racks.has(rack) && repeats <= 0)) continue;
    if (racks.has(rack)) repeats -= 1;
    racks.add(rack);
    nodes.add(node);
  }
  return [...nodes];
}

/** The distinct replica sets of every keyspace that applications depend on. Each needs a quorum of its replication factor. */
export function replicaGroups({ entries, keyspaces }: Ring): readonly ReplicaGroup[] {
  return [...keyspaces].flatMap(([keyspace, replication]) => {
    if (dispensable.has(keyspace)) return [];
    const sets = entries
      .flatMap((_, at) => replicasOf(entries, at, replication))
      .map((nodes) => nodes.toSorted());
    const distinct = new Map(sets.map((members) => [members.join(), members]));
    return [...distinct.values()].map((members) => {
      // The factor may exceed the number of nodes, and QUORUM counts by the factor.
      const datacenter = entries.find(({ node }) => node === members[0])?.datacenter ?? '';
      const factor = parseInt(replication['replication_factor'] ?? replication[datacenter] ?? '');
      return { name: `keyspace ${keyspace}`, members, needs: quorumOf(factor) };
    });
  });
}

/** The node whose range contains a token. */
export function ownerOf(entries: readonly RingEntry[], token: bigint): string | undefined {
  return (entries.find((entry) => entry.token >= token) ?? entries[0])?.node;
}

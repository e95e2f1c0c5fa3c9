import { quorumOf, type ReplicaGroup } from '@moult/rolling-upgrade/internal';
import type { Replication, Ring, RingEntry } from '../client/ring.js';
import { probeKeyspace, sentinelKeyspace } from '../client/schema.js';

/** Keyspaces that applications do not depend on. */
const dispensable: readonly string[] = [
  sentinelKeyspace,
  probeKeyspace,
  'system_distributed',
  'system_traces',
];

/** For each ring entry, the replicas of the token range that ends there, as one list per data centre. A node-local keyspace has no lists. */
export function replicasByRange(
  entries: readonly RingEntry[],
  replication: Replication,
): readonly (readonly (readonly string[])[])[] {
  const { class: strategy = '', ...factors } = replication;
  const isSimple = strategy.endsWith('SimpleStrategy');
  const placers = Object.entries(isSimple || strategy.endsWith('NetworkTopologyStrategy') ? factors : {}).map(
    ([name, factor]) =>
      // SimpleStrategy places replicas as if all nodes were in one rack of one data centre.
      placerOf(
        isSimple ? entries.map((one) => ({ ...one, datacenter: name, rack: '' })) : entries,
        name,
        parseInt(factor),
      ),
  );
  return entries.map((_, at) => placers.map((place) => place(at)).filter((nodes) => nodes.length > 0));
}

/**
 * Places replicas like NetworkTopologyStrategy: clockwise from an entry, reusing a rack only as often as the factor exceeds the number of
 * racks.
 */
function placerOf(
  entries: readonly RingEntry[],
  datacenter: string,
  factor: number,
): (at: number) => readonly string[] {
  const local = entries.filter((one) => one.datacenter === datacenter);
  const wanted = Math.min(factor, new Set(local.map(({ node }) => node)).size);
  const rackCount = new Set(local.map(({ rack }) => rack)).size;
  return (at) => {
    let repeats = factor - rackCount;
    const [nodes, racks] = [new Set<string>(), new Set<string>()];
    for (let step = 0; step < entries.length && nodes.size < wanted; step += 1) {
      const entry = entries[(at + step) % entries.length];
      if (entry?.datacenter !== datacenter) continue;
      const { node, rack } = entry;
      if (nodes.has(node) || (racks.has(rack) && repeats <= 0)) continue;
      if (racks.has(rack)) repeats -= 1;
      racks.add(rack);
      nodes.add(node);
    }
    return [...nodes];
  };
}

/**
 * The distinct replica sets of every keyspace that applications depend on. Each needs a quorum of its replication factor. `system_auth`
 * counts unless authentication is disabled.
 */
export function replicaGroups(
  { entries, keyspaces }: Ring,
  { needsLogin }: { readonly needsLogin: boolean } = { needsLogin: true },
): readonly ReplicaGroup[] {
  const datacenters = new Map(entries.map(({ node, datacenter }) => [node, datacenter]));
  return [...keyspaces].flatMap(([keyspace, replication]) => {
    if (dispensable.includes(keyspace) || (keyspace === 'system_auth' && !needsLogin)) return [];
    const sets = replicasByRange(entries, replication)
      .flat()
      .map((nodes) => nodes.toSorted());
    const distinct = new Map(sets.map((members) => [members.join(), members]));
    return [...distinct.values()].map((members) => {
      // The quorum is derived from the configured replication factor, as Cassandra does, even if that factor exceeds the number of nodes.
      const datacenter = datacenters.get(members[0] ?? '') ?? '';
      const factor = parseInt(replication['replication_factor'] ?? replication[datacenter] ?? '');
      return { name: `keyspace ${keyspace}`, members, needs: quorumOf(factor) };
    });
  });
}

/** The keyspaces of applications with a token range whose only replica, in all data centres, is this node. Pure. */
export function listUnreplicatedKeyspaces({ entries, keyspaces }: Ring, node: string): readonly string[] {
  const isAlone = (replicas: readonly string[]): boolean => replicas.length === 1 && replicas[0] === node;
  return [...keyspaces]
    .filter(([keyspace]) => !dispensable.includes(keyspace))
    .filter(([, replication]) => replicasByRange(entries, replication).some((range) => isAlone(range.flat())))
    .map(([keyspace]) => keyspace);
}

/** The node whose range contains a token. */
export function ownerOf(entries: readonly RingEntry[], token: bigint): string | undefined {
  return (entries.find((entry) => entry.token >= token) ?? entries[0])?.node;
}

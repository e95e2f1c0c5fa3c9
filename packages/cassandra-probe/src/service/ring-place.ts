import type { ClusterLayout } from '@moult/service';
import { z } from 'zod';
import type { RingEntry } from '../client/ring.js';
import { replicasByRange } from '../driver/placement.js';

type Nodes = ClusterLayout['nodes'];

/** Cassandra's default `num_tokens`. */
const tokensPerNode = 16;
const [lowest, ringSize] = [-(2n ** 63n), 2n ** 64n];

const measure = (from: bigint, to: bigint): bigint => (to - from + ringSize) % ringSize;

/**
 * The ring of a cluster that was created with `initial` nodes. Their tokens are evenly spaced and assigned round-robin, and their zones
 * alternate. Backups depend on the result, so it must never change.
 */
function buildRing(nodes: Nodes, initial: number): readonly RingEntry[] {
  const count = Math.min(initial, nodes.length);
  const step = ringSize / BigInt(tokensPerNode * count);
  const ring: RingEntry[] = [];
  for (const [index, { name: node, zone: rack }] of nodes.entries())
    for (let round = 0; round < tokensPerNode; round += 1) {
      const token =
        index < count
          ? lowest + step / 2n + step * BigInt(round * count + index)
          : chooseToken(ring, { node, rack }, tokensPerNode - round);
      ring.push({ token, node, rack, datacenter: 'dc1' });
      ring.sort((one, other) => (one.token < other.token ? -1 : 1));
    }
  return ring;
}

/**
 * The next of an added node's `remaining` tokens. Each rack holds one replica, so the token takes its part of an equal share from the
 * fullest node of its rack. It lies halfway between two tokens, so that every node keeps primary ranges.
 */
function chooseToken(
  ring: readonly RingEntry[],
  { node, rack }: Pick<RingEntry, 'node' | 'rack'>,
  remaining: number,
): bigint {
  const mates = ring.filter((entry) => entry.rack === rack);
  const shares = new Map([[node, 0n]]);
  const candidates = ring.map(({ token: end }, at) => {
    const start = ring.at(at - 1)?.token ?? end;
    const next = Math.max(
      0,
      mates.findIndex(({ token }) => token >= end),
    );
    const [owner, gap] = [mates[next]?.node ?? node, measure(start, end)];
    shares.set(owner, (shares.get(owner) ?? 0n) + gap);
    const token = lowest + measure(lowest, start + gap / 2n);
    return { token, owner, gap, takes: measure(mates.at(next - 1)?.token ?? start, token) };
  });
  const wanted = (ringSize / BigInt(shares.size) - (shares.get(node) ?? 0n)) / BigInt(remaining);
  shares.delete(node);
  const [fullest] = [...shares].reduce((most, one) => (one[1] > most[1] ? one : most));
  const rate = ({ takes, gap }: (typeof candidates)[number]): bigint =>
    gap - (takes > wanted ? takes - wanted : wanted - takes);
  return candidates
    .filter(({ owner }) => owner === fullest)
    .reduce((best, one) => (rate(one) > rate(best) ? one : best)).token;
}

/** A node's ring configuration as JSON. One node of each zone is a seed. Pure. */
export function ringPlace(
  { environment, cluster, nodes }: ClusterLayout,
  index: number,
  initial: number = nodes.length,
): string {
  const seeds = nodes.filter(({ zone }, at) => nodes.findIndex((one) => one.zone === zone) === at);
  return JSON.stringify({
    cluster: `${environment}-${cluster}`,
    rack: nodes[index]?.zone,
    seeds: seeds.map(({ serviceAddress }) => serviceAddress),
    tokens: buildRing(nodes, initial).flatMap(({ node, token }) =>
      node === nodes[index]?.name ? String(token) : [],
    ),
  });
}

/** Derives the number of nodes that a cluster was created with from its first node's ring configuration. Pure. */
export function parseInitialSize(place: string): number {
  const { tokens } = z.object({ tokens: z.tuple([z.coerce.bigint()], z.string()) }).parse(JSON.parse(place));
  return Number(ringSize / (tokens[0] - lowest) / BigInt(2 * tokensPerNode));
}

/** The distinct sets of nodes that hold the same token ranges of a keyspace with three replicas. Pure. */
export function listReplicaSets(
  nodes: Nodes,
  initial: number = nodes.length,
): readonly (readonly string[])[] {
  const sets = replicasByRange(buildRing(nodes, initial), { class: 'NetworkTopologyStrategy', dc1: '3' });
  return [...new Map(sets.flat().map((set) => [set.join(), set])).values()];
}

/** The distinct pairs of nodes with adjacent tokens. They hold the same ranges of `system_traces`, which has only two replicas. Pure. */
export function listNeighbours(nodes: Nodes, initial: number = nodes.length): readonly (readonly string[])[] {
  const ranges = replicasByRange(buildRing(nodes, initial), {
    class: 'SimpleStrategy',
    replication_factor: '2',
  });
  const pairs = ranges.flat().map((pair) => pair.toSorted());
  return [...new Map(pairs.map((pair) => [pair.join(), pair])).values()];
}

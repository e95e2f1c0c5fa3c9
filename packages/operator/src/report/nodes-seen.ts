import type { NodeSeen } from '@moult/report';
import type { NodeSpec, Observation, Plan } from '@moult/rolling-upgrade';

/** Nodes by name, as they were found; a node that is not there was not looked at. */
export type NodesSeen = ReadonlyMap<string, NodeSeen>;

/**
 * What a look shows of every node: which instance runs as it, which data volume that one has, which of the cluster's addresses it
 * sees, and the version that its member says. A node with something of another node's is seen with that. A member's own id is
 * not part of a look, so nothing is said of it. Pure.
 */
export function nodesSeen(nodes: readonly NodeSpec[], seen: Observation): NodesSeen {
  return new Map(nodes.map((node) => [node.name, nodeSeen(node, nodes, seen)]));
}

function nodeSeen(node: NodeSpec, nodes: readonly NodeSpec[], seen: Observation): NodeSeen {
  const running = seen.cloud.instances.filter(
    ({ node: of, state }) => of === node.name && state === 'running',
  );
  const volumesOf = (instance: string): readonly string[] =>
    seen.cloud.volumes
      .filter(({ attachment }) => attachment.kind === 'attached' && attachment.instance === instance)
      .map(({ id }) => id);
  const instance = (running.find(({ id }) => volumesOf(id).includes(node.volume)) ?? running[0])?.id ?? null;
  const guest = seen.guests.find((one) => one.instance === instance)?.answer;
  const member = seen.service.members.find((one) => one.node === node.name)?.answer;
  const addresses = guest?.kind === 'answered' ? guest.addresses : [];
  return {
    instance,
    volume: instance === null ? null : ownFirst(node.volume, volumesOf(instance)),
    nodeId: null,
    address: ownFirst(
      node.address,
      nodes.map(({ address }) => address).filter((address) => addresses.includes(address)),
    ),
    version: member?.kind === 'answered' ? member.version : null,
  };
}

function ownFirst(own: string, there: readonly string[]): string | null {
  return there.includes(own) ? own : (there[0] ?? null);
}

/** What a plan says that its nodes were: for a run that somebody else began, and nobody looked before. Pure. */
export function nodesPlanned({ nodes, moves }: Plan): NodesSeen {
  return new Map(
    nodes.map(({ name, volume, address }) => {
      const instance = moves.find(({ node }) => node === name)?.from ?? null;
      return [name, { instance, volume, address, nodeId: null, version: null }];
    }),
  );
}

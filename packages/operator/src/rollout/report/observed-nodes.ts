import type { ObservedNode } from '@moult/report/internal';
import { knownRoots } from '@moult/rolling-upgrade';
import {
  type KnownRoot,
  listCurrentNodes,
  type NodeSpec,
  type Observation,
  type Plan,
  type Progress,
  rootOf,
} from '@moult/rolling-upgrade/internal';

/** Observed nodes by name. A missing node was not observed. */
export type ObservedNodes = ReadonlyMap<string, ObservedNode>;

/**
 * Extracts each node's instance, data volume, service address and version from an observation, even if the instance holds another node's
 * volume or address. Observations lack member ids, so `nodeId` is null. Pure.
 */
export function extractNodes(nodes: readonly NodeSpec[], seen: Observation): ObservedNodes {
  return new Map(nodes.map((node) => [node.name, extractNode(node, nodes, seen)]));
}

function extractNode(node: NodeSpec, nodes: readonly NodeSpec[], seen: Observation): ObservedNode {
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

/** The image that each node runs; null if it is unknown. `roots` overrides EC2 for root volumes that Moult has replaced. Pure. */
export function extractImages(
  nodes: readonly NodeSpec[],
  seen: Observation,
  roots: readonly KnownRoot[] = [],
): ReadonlyMap<string, string | null> {
  return new Map(
    nodes.map(({ name, volume }) => {
      const attachment = seen.cloud.volumes.find(({ id }) => id === volume)?.attachment;
      const instance = seen.cloud.instances.find(
        ({ id }) => attachment?.kind === 'attached' && attachment.instance === id,
      );
      return [name, instance === undefined ? null : (rootOf(seen, instance, roots) ?? instance).image];
    }),
  );
}

/** The nodes and their images after a run, by planned node. The row of a node that has left shows its successor. Pure. */
export function extractEnd(
  plan: Plan,
  progress: Progress,
  seen: Observation,
): { readonly nodes: ObservedNodes; readonly images: ReadonlyMap<string, string | null> } {
  const current = listCurrentNodes(plan, progress).map((node) =>
    node.volume === '' ? { ...node, volume: findVolume(node.name, seen) } : node,
  );
  const byPlannedName = <Value>(values: ReadonlyMap<string, Value>): ReadonlyMap<string, Value> =>
    new Map([...values.values()].map((value, at) => [plan.nodes[at]?.name ?? '', value]));
  return {
    nodes: byPlannedName(extractNodes(current, seen)),
    images: byPlannedName(extractImages(current, seen, knownRoots(progress))),
  };
}

function findVolume(node: string, { cloud }: Observation): string {
  const instance = cloud.instances.find((one) => one.node === node)?.id;
  const own = cloud.volumes.find(
    ({ attachment }) => attachment.kind === 'attached' && attachment.instance === instance,
  );
  return own?.id ?? '';
}

function ownFirst(own: string, there: readonly string[]): string | null {
  return there.includes(own) ? own : (there[0] ?? null);
}

/** The nodes' previous state according to the plan, for a run that another process began and that has no earlier observation. Pure. */
export function nodesPlanned({ nodes, moves }: Plan): ObservedNodes {
  return new Map(
    nodes.map(({ name, volume, address }) => {
      const instance = moves.find(({ node }) => node === name)?.from ?? null;
      return [name, { instance, volume, address, nodeId: null, version: null }];
    }),
  );
}

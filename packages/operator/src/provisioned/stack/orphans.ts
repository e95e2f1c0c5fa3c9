import type { Resource } from '@moult/aws/internal';
import type { NodePlacements } from '../session/choose-addresses.js';
import { CommandFailed } from '@moult/service';

/** The action for resources that have the cluster's tags but are not in the state. */
export type OrphanVerdict =
  | { readonly kind: 'none' }
  | { readonly kind: 'lost-state'; readonly instances: readonly string[] }
  | {
      readonly kind: 'clean';
      /** Data volumes to import, by node. */
      readonly adopt: Readonly<Record<string, string>>;
      /** The unused resources, in an order in which they can be deleted. */
      readonly remove: readonly Resource[];
    };

/** The resource kinds that Terraform creates. Instances and snapshots are created by the upgrade engine and are never in Terraform's state. */
const terraforms = new Set<Resource['kind']>([
  'network-interface',
  'volume',
  'launch-template',
  'security-group',
  'subnet',
  'route-table',
  'internet-gateway',
  'vpc',
]);

/**
 * Classifies the leftover resources of a killed run. A node's volume is always imported, blank or not, and never removed. While the cluster has an
 * instance, nothing is removed: the state was lost and the resources are in use. Pure.
 */
export function judgeOrphans(resources: readonly Resource[], known: ReadonlySet<string>): OrphanVerdict {
  const orphans = resources.filter(
    ({ kind, id, node }) =>
      terraforms.has(kind) && !known.has(id) && (kind !== 'volume' || node !== undefined),
  );
  if (orphans.length === 0) return { kind: 'none' };
  const volumes = orphans.filter(({ kind }) => kind === 'volume');
  const remove = orphans.filter(({ kind }) => kind !== 'volume');
  const instances = resources.filter(({ kind }) => kind === 'instance').map(({ id }) => id);
  if (remove.length > 0 && instances.length > 0) return { kind: 'lost-state', instances };
  return { kind: 'clean', adopt: volumesByNode(volumes), remove };
}

/** The CIDR block of the member addresses in the cluster's data. Null if there is no data. Pure. */
export function blockOfData(resources: readonly Resource[]): string | null {
  const data = resources.filter(
    ({ kind, node, initialised }) => kind === 'volume' && node !== undefined && initialised,
  );
  const blocks = new Set(data.flatMap(({ block }) => block ?? []));
  if (blocks.size > 1) {
    throw CommandFailed.of(
      'ambiguous-resources',
      1,
      `The volumes hold data of members in ${[...blocks].join(' and ')}: they belong to two clusters.`,
    );
  }
  return [...blocks][0] ?? null;
}

/** The nodes' previous placements in an existing VPC. Null if no volume records one. Pure. */
export function placementsOf(resources: readonly Resource[]): NodePlacements | null {
  const volumes = resources.filter(
    ({ kind, node, place }) => kind === 'volume' && node !== undefined && place,
  );
  if (volumes.length === 0) return null;
  // Volumes with data are sorted last, so that they win if a node has two volumes.
  const byData = [...volumes].sort((one, other) => Number(one.initialised) - Number(other.initialised));
  const places = byData.flatMap(({ id, node, place }) =>
    node === undefined || place === undefined ? [] : [[node, { volume: id, ...place }] as const],
  );
  const hold = volumes.some(({ initialised }) => initialised) ? 'data' : 'nothing';
  return { places: Object.fromEntries(places), hold };
}

/** Picks one volume per node, preferring one with data. Throws if two have data. */
function volumesByNode(volumes: readonly Resource[]): Record<string, string> {
  const chosen: Record<string, string> = {};
  for (const { id, node = '', initialised } of volumes) {
    const rivals = volumes.filter((one) => one.node === node && one.initialised);
    if (rivals.length > 1) {
      const ids = rivals.map((one) => one.id).join(' and ');
      throw CommandFailed.of(
        'ambiguous-resources',
        1,
        `${ids} both hold data of ${node}: only one volume per node can be reused.`,
      );
    }
    if (chosen[node] === undefined || initialised) chosen[node] = id;
  }
  return chosen;
}

import {
  listUsedAddresses,
  type AddressTaken,
  findSubnets,
  listVpcs,
  listReservedBlocks,
  type SubnetFound,
} from '@moult/aws/internal';
import { type ClusterDescription, type ExistingNetwork, planAddresses } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import type { EC2Client } from '@aws-sdk/client-ec2';
import { chooseAddresses, chooseHolderAddresses, type NodePlacements } from './choose-addresses.js';
import { networkOf } from './resolve-network.js';
import type { ClusterId } from './cluster-stores.js';
import type { CommandHints } from '../../messages/command-hints.js';
import type { Config } from '../../account/settings/config.js';
import { nameSetting } from '../../account/settings/sources.js';

/** The cluster to place, and its settings. */
export interface PlacementContext {
  readonly id: ClusterId;
  readonly ec2: EC2Client;
  readonly config: Config;
  readonly hints: CommandHints;
  /** Where the search for a free block starts, 0 to 255. */
  readonly firstBlock: number;
}

/** The known facts about a cluster before its network is resolved. */
export interface NetworkRequest {
  readonly current: ClusterDescription | null;
  readonly kept: NodePlacements | null;
  readonly nodes: number;
}

/**
 * Resolves the existing VPC for a cluster: its current one, else that of the configured subnets or of its retained data. Undefined if it gets its own
 * VPC. Changes nothing.
 * @throws {CommandFailed} (4) if the VPC cannot be used.
 */
export async function findNetwork(
  context: PlacementContext,
  request: NetworkRequest,
): Promise<ExistingNetwork | undefined> {
  const { publicAddresses, reserveAddresses } = context.config;
  const found =
    request.current === null
      ? await resolveNewNetwork(context, request)
      : await extendNetwork(context, request.current, request.nodes);
  if (found === undefined) return undefined;
  return {
    ...found,
    publicAddresses: publicAddresses ?? found.publicAddresses,
    reservedAddresses: reserveAddresses ?? found.reservedAddresses,
  };
}

/** Returns the existing VPC of a cluster, with free addresses for any nodes that a resize adds. */
async function extendNetwork(
  context: PlacementContext,
  current: ClusterDescription,
  nodes: number,
): Promise<ExistingNetwork | undefined> {
  const network = networkOf(current);
  if (network === undefined || nodes <= current.nodes.length) return network;
  const places = Object.fromEntries(
    current.nodes.map((one) => [
      one.name,
      { volume: one.volumeId, subnet: one.subnetId, address: one.serviceAddress },
    ]),
  );
  const larger = await resolveNewNetwork(context, { current, kept: { places, hold: 'data' }, nodes });
  return { ...network, serviceAddresses: { ...larger?.serviceAddresses, ...network.serviceAddresses } };
}

async function resolveNewNetwork(
  context: PlacementContext,
  { kept, nodes }: NetworkRequest,
): Promise<ExistingNetwork | undefined> {
  const { id: whose, ec2, config, hints } = context;
  const ids = chooseSubnets(context, kept);
  if (ids === null) return undefined;
  const subnets = await lookUpSubnets(ec2, ids, nameSetting('subnets', hints));
  const [uses, vpcs, spaces] = await Promise.all([
    listUsedAddresses(ec2, ids),
    listVpcs(ec2),
    Promise.all(subnets.map(async (one) => ({ ...one, reserved: await listReservedBlocks(ec2, one.id) }))),
  ]);
  const [{ vpc }] = subnets;
  const blocks = vpcs.find(({ id }) => id === vpc)?.blocks ?? [];
  const zones = subnets.map(({ zone }) => zone);
  const { cluster } = whose;
  const subnetOf = (zone: string): string => subnets.find((one) => one.zone === zone)?.id ?? '';
  const planned = planAddresses({ cidr: blocks[0] ?? '10.0.0.0/16', zones, nodes, cluster }).nodes.map(
    ({ name, zone }) => ({ name, subnet: subnetOf(zone) }),
  );
  const chosen = chooseAddresses({ nodes: planned, subnets: spaces, uses, kept, whose });
  if (chosen.taken.length > 0)
    throw CommandFailed.of('address-taken', 4, describeTakenAddresses(chosen.taken), hints.again);
  const full = planned.filter(({ name }) => chosen.addresses[name] === undefined);
  if (full.length > 0)
    throw CommandFailed.of(
      'subnet-full',
      4,
      full.map(({ subnet, name }) => `${subnet} has no free address for ${name}.`),
    );
  return {
    vpcId: vpc,
    blocks,
    subnets: Object.fromEntries(subnets.map(({ zone, id }) => [zone, id])),
    serviceAddresses: chosen.addresses,
    holderAddresses: chooseHolderAddresses(spaces, [
      ...uses.map(({ address }) => address),
      ...Object.values(chosen.addresses),
    ]),
    publicAddresses: config.publicAddresses ?? 'no',
    reservedAddresses: config.reserveAddresses ?? 'no',
  };
}

/** A message for each node whose address is taken. Pure. */
export function describeTakenAddresses(taken: readonly AddressTaken[]): readonly string[] {
  return taken.map(
    ({ node, address, by }) =>
      `${by} uses ${address}, which is the fixed address of ${node}: give that interface another address.`,
  );
}

/** The subnets in the order in which nodes are assigned to them. Null if the cluster gets its own VPC. */
function chooseSubnets(
  { config, hints }: PlacementContext,
  kept: NodePlacements | null,
): readonly string[] | null {
  const asked = config.subnets;
  if (kept === null) return asked ?? null;
  const known = [0, 1, 2].map((at) => {
    const own = Object.entries(kept.places).find(([node]) => (Number(/\d+$/.exec(node)?.[0]) - 1) % 3 === at);
    return own?.[1].subnet;
  });
  const others = (asked ?? []).filter((id) => !known.includes(id));
  const all = known.map((id) => id ?? others.shift());
  const ids = all.flatMap((id) => id ?? []);
  if (ids.length === 3 && others.length === 0 && config.cidr === undefined) return ids;
  // Volumes without data do not tie a node to its previous subnet, so the requested subnets are accepted.
  if (kept.hold === 'nothing' && asked !== undefined) return asked;
  const where = known.flatMap((id) => id ?? []).join(', ');
  throw CommandFailed.of(
    'data-in-other-network',
    4,
    `This cluster has existing volumes whose nodes were in ${where}: specify ${nameSetting('subnets', hints)} with ${ids.length < 3 ? 'these and as many others as are missing' : 'these'}, or remove the volumes.`,
    hints.other('destroy', '--delete-data'),
  );
}

/** Looks up the subnets, and checks that they are in three zones of one VPC. */
async function lookUpSubnets(
  ec2: EC2Client,
  ids: readonly string[],
  setting: string,
): Promise<readonly [SubnetFound, ...SubnetFound[]]> {
  const [first, ...others] = await findSubnets(ec2, ids);
  const found = first === undefined ? [] : [first, ...others];
  const missing = ids.filter((id) => !found.some((one) => one.id === id));
  if (first === undefined || missing.length > 0)
    throw CommandFailed.of(
      'invalid-subnets',
      4,
      `${setting}: ${missing.join(', ')} ${missing.length === 1 ? 'does' : 'do'} not exist in this region.`,
    );
  const where = found.map(({ id, vpc, zone }) => `${id} in ${vpc}, ${zone}`).join('; ');
  const isApart = new Set(found.map(({ zone }) => zone)).size === 3;
  if (!isApart || found.some(({ vpc }) => vpc !== first.vpc))
    throw CommandFailed.of(
      'invalid-subnets',
      4,
      `${setting}: must be in three zones of one VPC; they are ${where}.`,
    );
  return [first, ...others];
}

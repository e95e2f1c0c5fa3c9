import { listVpcs } from '@moult/aws/internal';
import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import type { NodePlacements } from './choose-addresses.js';
import { findNetwork, type PlacementContext } from './find-network.js';
import { freeBlock, overlap } from './free-block.js';
import { describeBlockChange } from './resolve-settings.js';
import { checkAwsRoute, type RouteNeeds } from './aws-route.js';
import type { CloudAccess } from '../../account/cloud-access.js';
import { nameSetting } from '../../account/settings/sources.js';

/** The network location that the nodes had before, from the tags of the data volumes that `destroy` kept. */
export interface KnownPlacement {
  /** The CIDR block of the member addresses stored in the volumes' data; null if they hold no data. */
  readonly block: string | null;
  /** Subnets and addresses in an existing VPC. */
  readonly places?: NodePlacements;
}

/** A cluster's network, and warnings about it. */
interface Place extends Pick<ClusterSpec, 'cidr' | 'network'> {
  readonly cautions: readonly string[];
}

/**
 * Places a cluster in an existing VPC, or chooses a CIDR block for its own. Changes nothing.
 * @throws {CommandFailed} (4) if the placement is impossible.
 */
export async function choosePlacement(
  context: PlacementContext,
  {
    current,
    kept,
    nodes,
  }: { readonly current: ClusterDescription | null; readonly kept: KnownPlacement; readonly nodes: number },
  { cloud, ...needs }: RouteNeeds & { readonly cloud: CloudAccess['kind'] },
): Promise<Place> {
  const { config, hints } = context;
  const network = await findNetwork(context, { current, kept: kept.places ?? null, nodes });
  if (network === undefined)
    return { cidr: await chooseBlock(context, current, kept.block, cloud), cautions: [] };
  if (kept.places === undefined && kept.block !== null) {
    throw CommandFailed.of(
      'data-in-other-network',
      4,
      `The kept data of ${config.environment} refers to member addresses in ${kept.block}, a dedicated VPC: omit ${nameSetting('subnets', hints)}, or remove the data.`,
      hints.other('destroy', '--delete-data'),
    );
  }
  const cautions = await checkAwsRoute(context.ec2, network, current, needs);
  return { cidr: current?.cidr ?? network.blocks[0] ?? '', network, cautions };
}

/** The environment's existing CIDR block, else the requested one, else a free one. */
async function chooseBlock(
  context: PlacementContext,
  existing: ClusterDescription | null,
  known: string | null,
  cloud: CloudAccess['kind'],
): Promise<string> {
  const { config, ec2, firstBlock } = context;
  const { environment, cluster } = context.id;
  const vpcs = await listVpcs(ec2);
  const own = vpcs.filter((vpc) => vpc.environment === environment && vpc.cluster === cluster);
  const current = existing?.cidr ?? known ?? own[0]?.blocks[0];
  if (current !== undefined) {
    if (config.cidr === undefined || config.cidr === current) return current;
    throw CommandFailed.of(
      'data-in-other-network',
      4,
      describeBlockChange(environment, current, config.cidr),
    );
  }
  const setting = nameSetting('cidr', context.hints);
  const used = vpcs.flatMap(({ id, blocks }) => blocks.map((block) => ({ id, block })));
  if (config.cidr === undefined) {
    // A local cloud's addresses are routed on this machine, so they must not overlap its VPN or other clouds.
    const here = cloud === 'local' ? await readMachineBlocks() : [];
    const free = freeBlock([...used.map(({ block }) => block), ...here], firstBlock);
    if (free !== null) return free;
    throw CommandFailed.of(
      'no-free-cidr',
      1,
      `No /16 of 10.0.0.0/8 is free in this region: specify ${setting}.`,
    );
  }
  const { cidr } = config;
  const taken = used.find(({ block }) => overlap(block, cidr));
  if (taken === undefined) return cidr;
  throw CommandFailed.of(
    'cidr-overlaps',
    4,
    `${cidr} overlaps ${taken.block} of ${taken.id}: specify another ${setting}, or omit it to get a free block.`,
  );
}

/** Imports the local cloud lazily, so that commands on AWS start faster. */
async function readMachineBlocks(): Promise<readonly string[]> {
  const { listHostBlocks } = await import('@moult/local-cloud/internal');
  return listHostBlocks();
}

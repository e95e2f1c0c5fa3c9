import { isDeepStrictEqual } from 'node:util';
import { CreateTagsCommand, DescribeVolumesCommand, type Volume } from '@aws-sdk/client-ec2';
import { type Clients, tagKeys, tagOf } from '@moult/aws/internal';
import { type ClusterSpec, planAddresses } from '@moult/cluster-stack/internal';
import type { NodePlacements } from '../session/choose-addresses.js';

/** Describes the data volumes, by node. `volumes` has their ids by node; those that do not exist are omitted. */
export async function describeDataVolumes(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  volumes: Readonly<Record<string, string>>,
): Promise<ReadonlyMap<string, Volume>> {
  const found = await describeExistingVolumes(ec2Reads, Object.values(volumes));
  return new Map(
    Object.entries(volumes).flatMap(([node, id]) =>
      found.filter(({ VolumeId }) => VolumeId === id).map((volume) => [node, volume] as const),
    ),
  );
}

/** A line for each grown volume. Pure. */
export function grownLines({
  volumeSizes = {},
  dataVolumeGiB,
}: Pick<ClusterSpec, 'volumeSizes' | 'dataVolumeGiB'>): readonly string[] {
  return Object.entries(volumeSizes).map(
    ([node, size]) =>
      `the data volume of ${node} has ${String(size)} GiB instead of ${String(dataVolumeGiB)}, and keeps that size`,
  );
}

/**
 * Tags data volumes with the current CIDR block. Terraform leaves existing tags alone, and a blank volume may come from another network or from a killed
 * creation that chose another block. `own` lists the volumes in Terraform's state.
 */
export async function tagVolumesWithBlock(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  { adopt = {}, cidr }: Pick<ClusterSpec, 'adopt' | 'cidr'>,
  own: readonly string[],
): Promise<void> {
  const wrong = (await describeExistingVolumes(ec2Reads, own)).filter(
    ({ Tags }) => tagOf(Tags, tagKeys.block) !== cidr,
  );
  const Resources = [...Object.values(adopt), ...wrong.flatMap(({ VolumeId }) => VolumeId ?? [])];
  if (Resources.length === 0) return;
  await ec2Reads.send(new CreateTagsCommand({ Resources, Tags: [{ Key: tagKeys.block, Value: cidr }] }));
}

/**
 * Describes the volumes with these ids. It uses a filter, so that a missing volume is omitted instead of failing the call; Terraform
 * reports it later.
 */
async function describeExistingVolumes(
  ec2: Clients['ec2Reads'],
  ids: readonly string[],
): Promise<readonly Volume[]> {
  if (ids.length === 0) return [];
  const which = { Filters: [{ Name: 'volume-id', Values: [...ids] }] };
  const { Volumes = [] } = await ec2.send(new DescribeVolumesCommand(which));
  return Volumes;
}

/** In an existing VPC, tags each data volume with its node's subnet and address. */
export async function tagVolumesWithPlacements(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  spec: ClusterSpec,
  kept: { readonly places?: NodePlacements } | null,
): Promise<void> {
  if (spec.network === undefined) return;
  const places = kept?.places?.places ?? {};
  for (const node of planAddresses(spec).nodes) {
    const now = { subnet: spec.network.subnets[node.zone] ?? '', address: node.serviceAddress };
    await markPlace(ec2Reads, { now, before: places[node.name], adopted: spec.adopt?.[node.name] });
  }
}

type Place = NodePlacements['places'][string];

async function markPlace(
  ec2: Clients['ec2Reads'],
  {
    now: { subnet, address },
    before,
    adopted,
  }: {
    readonly now: Omit<Place, 'volume'>;
    readonly before: Place | undefined;
    readonly adopted: string | undefined;
  },
): Promise<void> {
  const volume = adopted ?? before?.volume;
  if (volume === undefined || isDeepStrictEqual(before, { volume, subnet, address })) return;
  const Tags = [
    { Key: tagKeys.subnet, Value: subnet },
    { Key: tagKeys.serviceAddress, Value: address },
  ];
  await ec2.send(new CreateTagsCommand({ Resources: [volume], Tags }));
}

import {
  type EC2Client,
  paginateDescribeInstances,
  paginateDescribeInternetGateways,
  paginateDescribeLaunchTemplates,
  paginateDescribeNetworkInterfaces,
  paginateDescribeRouteTables,
  paginateDescribeSecurityGroups,
  paginateDescribeSnapshots,
  paginateDescribeSubnets,
  paginateDescribeVolumes,
  paginateDescribeVpcEndpoints,
  paginateDescribeVpcs,
  DescribeKeyPairsCommand,
  type Filter,
  type SecurityGroup,
  type Tag,
} from '@aws-sdk/client-ec2';
import { ownerFilters } from '../ec2/cluster.js';
import { isClientAgent, tagKeys, tagOf } from '../ec2/tags.js';

/** The kinds of EC2 resource in an environment, in an order in which they can be deleted. */
export const resourceKinds = [
  'instance',
  'network-interface',
  'volume',
  'snapshot',
  'launch-template',
  'security-group',
  'subnet',
  'route-table',
  'internet-gateway',
  'vpc',
  'key-pair',
] as const;

/** One of {@link resourceKinds}. */
export type ResourceKind = (typeof resourceKinds)[number];

/** A resource that has an environment's tags. */
export interface Resource {
  readonly kind: ResourceKind;
  readonly id: string;
  readonly environment: string;
  readonly cluster: string | undefined;
  /** The expiry (ISO 8601) of a temporary environment. */
  readonly expires: string | undefined;
  readonly node: string | undefined;
  /** On a security group: the IDs of the VPC endpoints that are removed with it. */
  readonly endpoints?: readonly string[];
  /** Set for the snapshot of a backup. */
  readonly backup?: true;
  /** On a volume: whether it holds data. */
  readonly initialised: boolean;
  /** On a data volume: the CIDR block of its node's VPC. */
  readonly block: string | undefined;
  /** On a data volume of a cluster in an existing VPC: its node's subnet and service address. */
  readonly place?: { readonly subnet: string; readonly address: string };
}

/** Lists the resources tagged with one environment, or with any (`null`). Terminated instances and backups without an expiry are omitted. */
export async function listResources(
  ec2: EC2Client,
  environment: string | null,
): Promise<readonly Resource[]> {
  const Filters: Filter[] = [
    environment === null
      ? { Name: 'tag-key', Values: [tagKeys.environment] }
      : { Name: `tag:${tagKeys.environment}`, Values: [environment] },
  ];
  const found = await Promise.all(Object.values(readers).map((read) => read(ec2, Filters)));
  const order = new Map(resourceKinds.map((kind, at) => [kind, at]));
  // Compare exactly: EC2 treats `*` and `?` in a filter as wildcards, and the listed resources may be deleted.
  const own = found.flat().filter((one) => environment === null || one.environment === environment);
  return own.sort((one, other) => (order.get(one.kind) ?? 0) - (order.get(other.kind) ?? 0));
}

type Reader = (client: EC2Client, Filters: Filter[]) => Promise<readonly Resource[]>;

const readers: Readonly<Record<ResourceKind, Reader>> = {
  instance: async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const { Reservations = [] } of paginateDescribeInstances({ client }, { Filters })) {
      const instances = Reservations.flatMap(({ Instances = [] }) => Instances);
      const there = instances.filter(({ State, Tags }) => State?.Name !== 'terminated' && isOwn(Tags));
      resources.push(...there.map(({ InstanceId, Tags }) => toResource('instance', InstanceId, Tags)));
    }
    return resources;
  },
  // Only detached interfaces are listed, because attached ones are deleted with their instance.
  'network-interface': async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const page of paginateDescribeNetworkInterfaces({ client }, { Filters })) {
      const free = (page.NetworkInterfaces ?? []).filter(({ Attachment }) => Attachment === undefined);
      resources.push(
        ...free.map(({ NetworkInterfaceId, TagSet }) =>
          toResource('network-interface', NetworkInterfaceId, TagSet),
        ),
      );
    }
    return resources;
  },
  volume: async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const { Volumes = [] } of paginateDescribeVolumes({ client }, { Filters })) {
      resources.push(...Volumes.map(({ VolumeId, Tags }) => toResource('volume', VolumeId, Tags)));
    }
    return resources;
  },
  snapshot: async (client, Filters) => {
    const resources: Resource[] = [];
    const which = { Filters, OwnerIds: ['self'] };
    for await (const { Snapshots = [] } of paginateDescribeSnapshots({ client }, which)) {
      resources.push(...Snapshots.map(({ SnapshotId, Tags }) => toResource('snapshot', SnapshotId, Tags)));
    }
    return resources.filter(({ backup, expires }) => backup === undefined || expires !== undefined);
  },
  'launch-template': async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const page of paginateDescribeLaunchTemplates({ client }, { Filters })) {
      const templates = page.LaunchTemplates ?? [];
      resources.push(
        ...templates.map(({ LaunchTemplateId, Tags }) =>
          toResource('launch-template', LaunchTemplateId, Tags),
        ),
      );
    }
    return resources;
  },
  'security-group': async (client, Filters) => {
    const groups: SecurityGroup[] = [];
    for await (const { SecurityGroups = [] } of paginateDescribeSecurityGroups({ client }, { Filters }))
      groups.push(...SecurityGroups);
    return Promise.all(
      groups.map(async ({ GroupId, Tags }) => {
        const group = toResource('security-group', GroupId, Tags);
        // List VPC endpoints only for a security group that is tagged as having them, because the operator's IAM policy does not allow that
        // call. None is missed: only isolated clusters have endpoints, and these never outlive their group.
        if (tagOf(Tags, tagKeys.endpoints) === undefined) return group;
        return { ...group, endpoints: await listEndpoints(client, group) };
      }),
    );
  },
  subnet: async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const { Subnets = [] } of paginateDescribeSubnets({ client }, { Filters })) {
      resources.push(...Subnets.map(({ SubnetId, Tags }) => toResource('subnet', SubnetId, Tags)));
    }
    return resources;
  },
  'route-table': async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const { RouteTables = [] } of paginateDescribeRouteTables({ client }, { Filters })) {
      resources.push(
        ...RouteTables.map(({ RouteTableId, Tags }) => toResource('route-table', RouteTableId, Tags)),
      );
    }
    return resources;
  },
  'internet-gateway': async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const page of paginateDescribeInternetGateways({ client }, { Filters })) {
      const gateways = page.InternetGateways ?? [];
      resources.push(
        ...gateways.map(({ InternetGatewayId, Tags }) =>
          toResource('internet-gateway', InternetGatewayId, Tags),
        ),
      );
    }
    return resources;
  },
  vpc: async (client, Filters) => {
    const resources: Resource[] = [];
    for await (const { Vpcs = [] } of paginateDescribeVpcs({ client }, { Filters })) {
      resources.push(...Vpcs.map(({ VpcId, Tags }) => toResource('vpc', VpcId, Tags)));
    }
    return resources;
  },
  'key-pair': async (client, Filters) => {
    const { KeyPairs = [] } = await client.send(new DescribeKeyPairsCommand({ Filters }));
    return KeyPairs.map(({ KeyName, Tags }) => toResource('key-pair', KeyName, Tags));
  },
};

async function listEndpoints(
  client: EC2Client,
  { environment, cluster = '' }: Resource,
): Promise<readonly string[]> {
  const ids: string[] = [];
  const Filters = ownerFilters({ environment, cluster });
  for await (const { VpcEndpoints = [] } of paginateDescribeVpcEndpoints({ client }, { Filters }))
    ids.push(...VpcEndpoints.flatMap(({ VpcEndpointId }) => VpcEndpointId ?? []));
  return ids;
}

/** Whether an instance is deleted with the environment. An application's client instance is kept unless it has an expiry tag. */
function isOwn(tags: readonly Tag[] | undefined): boolean {
  return !isClientAgent(tags) || tagOf(tags, tagKeys.expires) !== undefined;
}

function toResource(kind: ResourceKind, id: string | undefined, tags: readonly Tag[] | undefined): Resource {
  const [subnet, address] = [tagOf(tags, tagKeys.subnet), tagOf(tags, tagKeys.serviceAddress)];
  return {
    kind,
    id: id ?? '',
    environment: tagOf(tags, tagKeys.environment) ?? '',
    cluster: tagOf(tags, tagKeys.cluster),
    expires: tagOf(tags, tagKeys.expires),
    node: tagOf(tags, tagKeys.node),
    initialised: tagOf(tags, tagKeys.initialised) !== undefined,
    block: tagOf(tags, tagKeys.block),
    ...(tagOf(tags, tagKeys.backup) === undefined ? {} : { backup: true }),
    ...(subnet === undefined || address === undefined ? {} : { place: { subnet, address } }),
  };
}

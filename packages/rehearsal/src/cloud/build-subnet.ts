import { randomInt } from 'node:crypto';
import {
  AssociateRouteTableCommand,
  AttachInternetGatewayCommand,
  CreateInternetGatewayCommand,
  CreateRouteCommand,
  CreateRouteTableCommand,
  CreateSubnetCommand,
  CreateVpcCommand,
  DescribeSubnetsCommand,
  type EC2Client,
  ModifySubnetAttributeCommand,
  type ResourceType,
  type TagSpecification,
} from '@aws-sdk/client-ec2';
import {
  listAvailableZones,
  poll,
  removeResource,
  type Resource,
  resourceKinds,
  tagKeys,
  listZonesOffering,
} from '@moult/aws/internal';
import { tagList } from '@moult/image-builder/internal';
import type { RehearsalCloud } from './rehearsal-cloud.js';

/** The subnet in which a rehearsal builds its images. Disposal deletes what was created for it in an account. */
export interface BuildSubnet extends AsyncDisposable {
  /** Undefined stands for a subnet of the default VPC. */
  readonly id: string | undefined;
}

/** The requirements of the image builds. */
export interface BuildNeeds {
  /** The value of `--subnet`. */
  readonly given: string | undefined;
  readonly instanceTypes: readonly string[];
  /** The definition's tags. */
  readonly tags: Readonly<Record<string, string>>;
}

type Cloud = Pick<RehearsalCloud, 'account' | 'clients' | 'local'>;
type Created = Pick<Resource, 'id' | 'kind'>;

/** How many /24 blocks of 10.140.0.0/16 are tried. */
const attempts = 16;

/** EC2 may not know a new resource for some seconds, and then refuses a call that names it. */
const untilVisible = {
  everyMs: 500,
  deadlineMs: 60_000,
  isFatal: (error: unknown) => !(error instanceof Error && error.name.endsWith('.NotFound')),
};

/**
 * Chooses or creates the subnet for image builds. An account without a default VPC gets a temporary one. A local cloud always does, because
 * the default VPC's block, 172.31.0.0/16, is taken if the host is itself in a default VPC, or if another local cloud builds there.
 */
export async function openBuildSubnet(
  { account, clients, local }: Cloud,
  needs: BuildNeeds,
): Promise<BuildSubnet> {
  const existing = (id: string | undefined): BuildSubnet => ({
    id,
    [Symbol.asyncDispose]: () => Promise.resolve(),
  });
  if (local !== null) return existing(await createLocalSubnet(clients.ec2));
  if (account === null || needs.given !== undefined) return existing(needs.given);
  const defaults = new DescribeSubnetsCommand({ Filters: [{ Name: 'default-for-az', Values: ['true'] }] });
  if (((await clients.ec2Reads.send(defaults)).Subnets ?? []).length > 0) return existing(undefined);
  // With the environment's tags, the resources are also deleted with the rehearsal's other ones after a failure or a kill.
  const { environment, expires } = account;
  const own = {
    Name: `${environment}-build`,
    [tagKeys.environment]: environment,
    [tagKeys.expires]: expires,
  };
  const created = await createPublicSubnet(clients, await chooseZone(clients.ec2Reads, needs), {
    ...needs.tags,
    ...own,
  });
  return {
    id: created.find(({ kind }) => kind === 'subnet')?.id,
    [Symbol.asyncDispose]: async () => {
      for (const kind of resourceKinds)
        for (const one of created.filter((other) => other.kind === kind))
          await removeResource(clients.ec2Reads, one);
    },
  };
}

/** Creates a subnet in a local cloud, which removes it when it stops. Undefined if no block is free. */
export async function createLocalSubnet(ec2: EC2Client): Promise<string | undefined> {
  const vpc = await createVpc(ec2, {});
  return vpc && (await ec2.send(new CreateSubnetCommand(vpc))).Subnet?.SubnetId;
}

/** A zone that offers the instance types. If there is none, EC2 chooses, and the build then refuses with the reason. */
async function chooseZone(ec2: EC2Client, { instanceTypes }: BuildNeeds): Promise<string | undefined> {
  const offered = await Promise.all(instanceTypes.map((type) => listZonesOffering(ec2, type)));
  return (await listAvailableZones(ec2)).find((zone) => offered.every((zones) => zones.includes(zone)));
}

/** Creates a VPC with one subnet whose instances get public addresses, as in a default VPC. Returns the resources. */
async function createPublicSubnet(
  { ec2, ec2Reads }: Cloud['clients'],
  AvailabilityZone: string | undefined,
  tags: BuildNeeds['tags'],
): Promise<readonly Created[]> {
  const tagged = (ResourceType: ResourceType) => ({
    TagSpecifications: [{ ResourceType, Tags: tagList(tags) }],
  });
  const what = 'the network for image builds';
  const send = <Value>(call: () => Promise<Value>): Promise<Value> =>
    poll(async () => ({ kind: 'done', value: await call() }), { ...untilVisible, what });
  const vpc = await createVpc(ec2, tagged('vpc'));
  if (vpc === undefined) return [];
  const { VpcId } = vpc;
  const { Subnet } = await send(() =>
    ec2.send(new CreateSubnetCommand({ ...vpc, AvailabilityZone, ...tagged('subnet') })),
  );
  const { InternetGateway } = await ec2.send(new CreateInternetGatewayCommand(tagged('internet-gateway')));
  const { RouteTable } = await send(() =>
    ec2.send(new CreateRouteTableCommand({ VpcId, ...tagged('route-table') })),
  );
  const [SubnetId = '', GatewayId = '', RouteTableId = ''] = [
    Subnet?.SubnetId,
    InternetGateway?.InternetGatewayId,
    RouteTable?.RouteTableId,
  ];
  await send(() => ec2.send(new AttachInternetGatewayCommand({ VpcId, InternetGatewayId: GatewayId })));
  await send(() =>
    ec2.send(new CreateRouteCommand({ RouteTableId, GatewayId, DestinationCidrBlock: '0.0.0.0/0' })),
  );
  await send(() => ec2.send(new AssociateRouteTableCommand({ RouteTableId, SubnetId })));
  await send(() =>
    ec2.send(new ModifySubnetAttributeCommand({ SubnetId, MapPublicIpOnLaunch: { Value: true } })),
  );
  // A build decides from this attribute which address it connects to.
  await poll(
    async () => {
      const { Subnets = [] } = await ec2Reads.send(new DescribeSubnetsCommand({ SubnetIds: [SubnetId] }));
      return Subnets[0]?.MapPublicIpOnLaunch === true
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: `${SubnetId} does not assign public addresses yet` };
    },
    { ...untilVisible, what },
  );
  return [
    { kind: 'vpc', id: VpcId },
    { kind: 'subnet', id: SubnetId },
    { kind: 'internet-gateway', id: GatewayId },
    { kind: 'route-table', id: RouteTableId },
  ];
}

/** Creates a VPC with a /24. Undefined if the host of a local cloud has no free block. */
async function createVpc(
  ec2: EC2Client,
  tags: { readonly TagSpecifications?: TagSpecification[] },
): Promise<{ readonly VpcId: string; readonly CidrBlock: string } | undefined> {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    // The block is random, because a rehearsal that has just released one would report its new owner's routes as leftovers.
    const CidrBlock = `10.140.${String(randomInt(256))}.0/24`;
    try {
      const { Vpc } = await ec2.send(new CreateVpcCommand({ CidrBlock, ...tags }));
      return { VpcId: Vpc?.VpcId ?? '', CidrBlock };
    } catch (error) {
      // The local cloud returns this error for a block that the host already routes.
      if (!(error instanceof Error) || error.name !== 'InvalidVpc.Range') throw error;
    }
  }
  return undefined;
}

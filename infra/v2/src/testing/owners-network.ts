import {
  CreateSubnetCommand,
  CreateVpcCommand,
  CreateVpcEndpointCommand,
  DescribeRouteTablesCommand,
  DescribeSecurityGroupsCommand,
  DescribeSubnetsCommand,
  DescribeVpcsCommand,
  type EC2Client,
  GetSubnetCidrReservationsCommand,
} from '@aws-sdk/client-ec2';

/** A shared VPC with three private subnets and no egress yet. */
export interface OwnersNetwork {
  readonly vpc: string;
  readonly subnets: readonly string[];
}

/** Creates the shared VPC in `BLOCK.0.0/16`. */
export async function makeOwnersNetwork(
  ec2: EC2Client,
  { block, region }: { readonly block: string; readonly region: string },
): Promise<OwnersNetwork> {
  const { Vpc } = await ec2.send(new CreateVpcCommand({ CidrBlock: `${block}.0.0/16` }));
  const vpc = Vpc?.VpcId ?? '';
  const subnets: string[] = [];
  for (const [at, zone] of ['a', 'b', 'c'].entries()) {
    const CidrBlock = `${block}.${String(at + 10)}.0/26`;
    const where = { VpcId: vpc, CidrBlock, AvailabilityZone: `${region}${zone}` };
    subnets.push((await ec2.send(new CreateSubnetCommand(where))).Subnet?.SubnetId ?? '');
  }
  return { vpc, subnets };
}

/** Creates an interface endpoint for an AWS service, which instances reach without a route. */
export async function addEndpoint(
  ec2: EC2Client,
  { vpc: VpcId }: OwnersNetwork,
  { region, service }: { readonly region: string; readonly service: string },
): Promise<void> {
  const ServiceName = `com.amazonaws.${region}.${service}`;
  await ec2.send(
    new CreateVpcEndpointCommand({
      VpcId,
      ServiceName,
      VpcEndpointType: 'Interface',
      PrivateDnsEnabled: true,
    }),
  );
}

/** EC2's description of the owner's network, without the number of free addresses. */
export async function describeNetwork(ec2: EC2Client, { vpc, subnets }: OwnersNetwork): Promise<unknown> {
  const Filters = [{ Name: 'vpc-id', Values: [vpc] }];
  const { Subnets = [] } = await ec2.send(new DescribeSubnetsCommand({ Filters }));
  const reserved = subnets.map(async (SubnetId) => {
    const answer = await ec2.send(new GetSubnetCidrReservationsCommand({ SubnetId }));
    return answer.SubnetIpv4CidrReservations ?? [];
  });
  return {
    vpcs: (await ec2.send(new DescribeVpcsCommand({ VpcIds: [vpc] }))).Vpcs,
    subnets: Subnets.map((one) => ({ ...one, AvailableIpAddressCount: undefined })),
    tables: (await ec2.send(new DescribeRouteTablesCommand({ Filters }))).RouteTables,
    groups: (await ec2.send(new DescribeSecurityGroupsCommand({ Filters }))).SecurityGroups,
    reserved: await Promise.all(reserved),
  };
}

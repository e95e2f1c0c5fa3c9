import {
  AttachInternetGatewayCommand,
  AuthorizeSecurityGroupIngressCommand,
  CreateInternetGatewayCommand,
  CreateKeyPairCommand,
  CreateRouteCommand,
  CreateSecurityGroupCommand,
  CreateSubnetCommand,
  CreateVpcCommand,
  DescribeInstancesCommand,
  DescribeRouteTablesCommand,
  ModifySubnetAttributeCommand,
  RunInstancesCommand,
  type Instance,
  type RunInstancesCommandInput,
} from '@aws-sdk/client-ec2';
import type { Target } from './target.js';
import { eventually } from './wait.js';

/**
 * The VPC, subnets and security group that the conformance tests of one file share. Disposing of it removes every resource that they
 * created.
 */
export interface Place extends AsyncDisposable {
  readonly vpcId: string;
  readonly subnetId: string;
  readonly otherSubnetId: string;
  readonly zone: string;
  /** A security group that allows SSH from the test runner and from the VPC. */
  readonly groupId: string;
  readonly keyName: string;
  readonly privateKey: string;
  /** Creates a security group with EC2's defaults: no ingress and all egress. */
  newGroup(name: string): Promise<string>;
  /** Returns the address in the first subnet that has this last octet. */
  address(last: number): string;
  /** Launches one instance in the first subnet. */
  run(more?: Partial<RunInstancesCommandInput>): Promise<Instance>;
  /** Launches one instance and waits until it is running. */
  runUp(more?: Partial<RunInstancesCommandInput>): Promise<RunningInstance>;
}

/** A running instance, whose id and private address are always set. */
export type RunningInstance = Instance & { readonly InstanceId: string; readonly PrivateIpAddress: string };

/** Creates the VPC fixture, identically on every target. `second` is the second byte of its CIDR block, so that files can run in parallel. */
export async function makePlace(target: Target, second: number): Promise<Place> {
  const { ec2, region } = target;
  const zone = `${region}a`;
  const vpcCidr = `10.${second}.0.0/16`;
  const { Vpc } = await ec2.send(new CreateVpcCommand({ CidrBlock: vpcCidr }));
  const vpcId = Vpc?.VpcId ?? '';
  await openToTheInternet(target, vpcId);
  const subnetId = await createPublicSubnet(target, { vpcId, cidr: `10.${second}.1.0/24`, zone });
  const otherSubnetId = await createPublicSubnet(target, {
    vpcId,
    cidr: `10.${second}.2.0/24`,
    zone: `${region}b`,
  });
  const newGroup = async (GroupName: string) => {
    const group = new CreateSecurityGroupCommand({ GroupName, Description: 'conformance', VpcId: vpcId });
    return (await ec2.send(group)).GroupId ?? '';
  };
  const groupId = await newGroup(`conformance-${second}`);
  await admitSsh(target, groupId, [vpcCidr, ...(await target.runnerCidrs())]);
  const keyName = `conformance-${second}-${Date.now()}`;
  const key = await ec2.send(new CreateKeyPairCommand({ KeyName: keyName, KeyType: 'rsa' }));
  const run = (more: Partial<RunInstancesCommandInput> = {}) =>
    launch(target, {
      ...(more.NetworkInterfaces === undefined ? { SubnetId: subnetId, SecurityGroupIds: [groupId] } : {}),
      KeyName: keyName,
      ...more,
    });
  return {
    vpcId,
    subnetId,
    otherSubnetId,
    zone,
    groupId,
    keyName,
    newGroup,
    run,
    privateKey: key.KeyMaterial ?? '',
    address: (last) => `10.${second}.1.${last}`,
    runUp: async (more) => {
      const { InstanceId = '', PrivateIpAddress = '' } = await run(more);
      const up = await waitForState(target, InstanceId, 'running');
      return { ...up, InstanceId, PrivateIpAddress };
    },
    // Skip cleanup on plain moto: it stops with the test file, and cannot remove what expected failures leave behind.
    [Symbol.asyncDispose]: () => (target.kind === 'moto' ? Promise.resolve() : target.ledger.clear()),
  };
}

/** Adds an internet gateway and a default route, so that the test runner can reach instances from outside the VPC. */
async function openToTheInternet({ ec2 }: Target, VpcId: string): Promise<void> {
  const { InternetGateway } = await ec2.send(new CreateInternetGatewayCommand({}));
  const GatewayId = InternetGateway?.InternetGatewayId ?? '';
  await ec2.send(new AttachInternetGatewayCommand({ InternetGatewayId: GatewayId, VpcId }));
  const RouteTableId = await eventually(`main route table of ${VpcId}`, async () => {
    const { RouteTables } = await ec2.send(
      new DescribeRouteTablesCommand({
        Filters: [
          { Name: 'vpc-id', Values: [VpcId] },
          { Name: 'association.main', Values: ['true'] },
        ],
      }),
    );
    return RouteTables?.[0]?.RouteTableId;
  });
  await ec2.send(new CreateRouteCommand({ RouteTableId, DestinationCidrBlock: '0.0.0.0/0', GatewayId }));
}

interface SubnetPlan {
  readonly vpcId: string;
  readonly cidr: string;
  readonly zone: string;
}

/** Creates a subnet that assigns public addresses, because the test runner is outside the VPC. */
async function createPublicSubnet({ ec2 }: Target, { vpcId, cidr, zone }: SubnetPlan): Promise<string> {
  const { Subnet } = await ec2.send(
    new CreateSubnetCommand({ VpcId: vpcId, CidrBlock: cidr, AvailabilityZone: zone }),
  );
  const SubnetId = Subnet?.SubnetId ?? '';
  await eventually(`${SubnetId} maps public addresses`, async () => {
    await ec2.send(new ModifySubnetAttributeCommand({ SubnetId, MapPublicIpOnLaunch: { Value: true } }));
    return true;
  });
  return SubnetId;
}

async function admitSsh({ ec2 }: Target, GroupId: string, cidrs: readonly string[]): Promise<void> {
  const IpRanges = cidrs.map((CidrIp) => ({ CidrIp }));
  const ssh = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, IpRanges };
  await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions: [ssh] }));
}

async function launch({ ec2, imageId }: Target, more: Partial<RunInstancesCommandInput>): Promise<Instance> {
  const { Instances } = await ec2.send(
    new RunInstancesCommand({
      ImageId: imageId,
      InstanceType: 't3.small',
      MinCount: 1,
      MaxCount: 1,
      ...more,
    }),
  );
  const [instance] = Instances ?? [];
  if (instance === undefined) throw new Error('RunInstances answered without an instance');
  return instance;
}

/** Waits until Describe shows an instance in a state. */
export function waitForState(target: Target, instanceId: string, state: string): Promise<Instance> {
  return eventually(`${instanceId} ${state}`, async () => {
    const answer = await target.ec2.send(new DescribeInstancesCommand({ InstanceIds: [instanceId] }));
    const instance = answer.Reservations?.[0]?.Instances?.[0];
    return instance?.State?.Name === state ? instance : undefined;
  });
}

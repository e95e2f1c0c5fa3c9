import {
  AuthorizeSecurityGroupIngressCommand,
  type BlockDeviceMapping,
  CreateSecurityGroupCommand,
  DescribeInstanceAttributeCommand,
  DescribeInstancesCommand,
  DescribeSecurityGroupsCommand,
  type EC2Client,
  type Instance,
  type IpPermission,
  type ResourceType,
  RevokeSecurityGroupEgressCommand,
  RunInstancesCommand,
  type SecurityGroup,
  type Tag,
} from '@aws-sdk/client-ec2';
import { describeInstances } from '../ec2/instance.js';
import { toTags } from '../ec2/tags.js';
import { type PollResult, poll } from '../wait/poll.js';
import type { AdoptedNode } from './site.js';
import { takeTrialSnapshot } from './trial-snapshot.js';
import { trialUserData } from './trial-user-data.js';

/** The input for launching a trial instance. */
export interface TrialRequest {
  readonly ec2: EC2Client;
  readonly ec2Reads: EC2Client;
  /** The node whose instance the trial imitates. */
  readonly node: AdoptedNode;
  readonly image: string;
  /** Tags for every created resource, by which it is later found and deleted. */
  readonly tags: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /**
   * Returns the tags of the instance and its security group, if they differ from `tags`. It is a function so that it is evaluated after the
   * volume snapshots, which may take hours.
   */
  readonly machineTags?: () => Readonly<Record<string, string>>;
  /** `public`: the machine gets a public address, whatever its subnet's default is. Default: the subnet decides. */
  readonly reachedAt?: 'private' | 'public';
  /** An existing snapshot of the node's data volume, used instead of a new one. */
  readonly snapshot?: string | undefined;
  /** Receives the progress of snapshots. */
  readonly say?: (line: string) => void;
}

/** An isolated instance with a copy of a node's data. */
export interface TrialMachine {
  readonly instance: string;
  readonly volume: string;
}

/**
 * Boots an image the way a node would: with the same instance type, subnet and user data, and with copies of all non-root volumes at the
 * same devices, because a missing mount would keep the service from starting. The instance has no outbound access, IAM role or cluster
 * tags. Inbound, it allows only SSH from the sources that the node allows.
 */
export async function makeTrialMachine(request: TrialRequest): Promise<TrialMachine> {
  const { ec2Reads, node, snapshot } = request;
  const like = await describeModelInstance(request);
  const volumes = otherVolumes(like);
  const device = volumes.find(({ id }) => id === node.volume)?.DeviceName ?? '';
  const copies = await Promise.all(
    volumes.map(async ({ DeviceName, id }) => {
      const given = id === node.volume ? snapshot : undefined;
      return { DeviceName, Ebs: { ...ends, SnapshotId: given ?? (await takeTrialSnapshot(request, id)) } };
    }),
  );
  const instance = await launch(request, like, copies);
  const volume = await waitForTrial(request, `${instance} with its data`, async () => {
    const which = { Filters: [{ Name: 'instance-id', Values: [instance] }] };
    const [seen] = await describeInstances(ec2Reads, which);
    const found = seen?.data.find((one) => one.device === device)?.volume;
    return found === undefined
      ? { kind: 'not-yet', because: `no volume is attached as its device ${device}` }
      : { kind: 'done', value: found };
  });
  return { instance, volume };
}

/** Boots an image like {@link makeTrialMachine}, but with a root volume only. Returns the instance's id. */
export async function makeMachineWithoutData(request: TrialRequest): Promise<string> {
  const like = await describeModelInstance(request);
  // An image created from a member also has block device mappings for that member's data volumes, which this launch must leave out.
  return launch(
    request,
    like,
    otherVolumes(like).map(({ DeviceName }) => ({ DeviceName, NoDevice: '' })),
  );
}

function otherVolumes({
  BlockDeviceMappings = [],
  RootDeviceName,
}: Instance): readonly { readonly DeviceName: string; readonly id: string }[] {
  return BlockDeviceMappings.flatMap(({ DeviceName = '', Ebs }) =>
    Ebs?.VolumeId === undefined || DeviceName === RootDeviceName ? [] : [{ DeviceName, id: Ebs.VolumeId }],
  );
}

async function launch(request: TrialRequest, like: Instance, devices: BlockDeviceMapping[]): Promise<string> {
  const tags = request.machineTags?.() ?? request.tags;
  const group = await createTrialGroup({ ...request, tags }, like);
  const { SubnetId } = like;
  // Only default subnets assign public addresses automatically. To request one, the launch must specify its network interface explicitly.
  const network =
    request.reachedAt === 'public'
      ? { NetworkInterfaces: [{ DeviceIndex: 0, SubnetId, Groups: [group], AssociatePublicIpAddress: true }] }
      : { SubnetId, SecurityGroupIds: [group] };
  const { Instances = [] } = await request.ec2.send(
    new RunInstancesCommand({
      ImageId: request.image,
      InstanceType: like.InstanceType,
      MinCount: 1,
      MaxCount: 1,
      ...network,
      KeyName: like.KeyName,
      UserData: trialUserData(await readUserData(request.ec2Reads, request.node.instance)),
      MetadataOptions: { HttpTokens: like.MetadataOptions?.HttpTokens ?? 'optional' },
      BlockDeviceMappings: devices,
      TagSpecifications: tagged(['instance', 'volume'], tags),
    }),
  );
  return Instances[0]?.InstanceId ?? '';
}

/** The EBS settings of the trial instance's copies of a node's volumes. */
const ends = { VolumeType: 'gp3', DeleteOnTermination: true } as const;

function waitForTrial<T>(
  { signal }: TrialRequest,
  what: string,
  observe: () => Promise<PollResult<T>>,
): Promise<T> {
  return poll(observe, { what, everyMs: 1_000, deadlineMs: 1_800_000, signal });
}

function tagged(types: readonly ResourceType[], tags: TrialRequest['tags']) {
  const Tags: Tag[] = toTags(tags);
  return types.map((type) => ({ ResourceType: type, Tags }));
}

async function describeModelInstance({ ec2Reads, node }: TrialRequest): Promise<Instance> {
  const which = { InstanceIds: [node.instance] };
  const { Reservations = [] } = await ec2Reads.send(new DescribeInstancesCommand(which));
  const [found] = Reservations.flatMap(({ Instances = [] }) => Instances);
  if (found === undefined) throw new Error(`${node.instance} was not found`);
  return found;
}

/** An instance's user data in base64, if it has any. */
export async function readUserData(ec2Reads: EC2Client, instance: string): Promise<string | undefined> {
  const asked = { InstanceId: instance, Attribute: 'userData' } as const;
  return (await ec2Reads.send(new DescribeInstanceAttributeCommand(asked))).UserData?.Value;
}

/** Creates a security group without egress, which allows SSH from the same sources as the node's groups. */
async function createTrialGroup(request: TrialRequest, like: Instance): Promise<string> {
  const { ec2, ec2Reads, tags } = request;
  const { GroupId = '' } = await ec2.send(
    new CreateSecurityGroupCommand({
      GroupName: `moult-image-check-${String(Date.now())}`,
      Description: 'A machine that tries an image, without network access',
      VpcId: like.VpcId,
      TagSpecifications: tagged(['security-group'], tags),
    }),
  );
  await waitForTrial(request, `the security group ${GroupId}`, async () => {
    const [made] = await describeGroups(ec2Reads, [GroupId]);
    if (made === undefined) return { kind: 'not-yet', because: 'it is not visible' };
    // EC2 gives every new group an allow-all egress rule for IPv4, and for IPv6 if the VPC has it.
    const { IpPermissionsEgress: out = [] } = made;
    if (out.length > 0) await ec2.send(new RevokeSecurityGroupEgressCommand({ GroupId, IpPermissions: out }));
    return { kind: 'done', value: undefined };
  });
  const ids = (like.SecurityGroups ?? []).flatMap((one) => one.GroupId ?? []);
  const ways = (await describeGroups(ec2Reads, ids)).flatMap(({ IpPermissions = [] }) =>
    IpPermissions.flatMap(sshRules),
  );
  if (ways.length > 0)
    await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions: distinct(ways) }));
  return GroupId;
}

/** Describes security groups by id. It uses a filter, so that a group that is not visible yet causes no error. */
async function describeGroups(ec2Reads: EC2Client, ids: string[]): Promise<readonly SecurityGroup[]> {
  const which = { Filters: [{ Name: 'group-id', Values: ids }] };
  return (await ec2Reads.send(new DescribeSecurityGroupsCommand(which))).SecurityGroups ?? [];
}

/** Narrows an ingress rule to SSH; empty if the rule does not cover port 22. */
function sshRules({ IpProtocol, FromPort = 0, ToPort = 65_535, ...from }: IpPermission): IpPermission[] {
  const isSsh = IpProtocol === '-1' || (IpProtocol === 'tcp' && FromPort <= 22 && ToPort >= 22);
  const { IpRanges = [], Ipv6Ranges = [], PrefixListIds = [], UserIdGroupPairs = [] } = from;
  const port = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22 };
  if (!isSsh) return [];
  return [
    ...IpRanges.map(({ CidrIp }) => ({ ...port, IpRanges: [{ CidrIp }] })),
    ...Ipv6Ranges.map(({ CidrIpv6 }) => ({ ...port, Ipv6Ranges: [{ CidrIpv6 }] })),
    ...PrefixListIds.map(({ PrefixListId }) => ({ ...port, PrefixListIds: [{ PrefixListId }] })),
    ...UserIdGroupPairs.map(({ GroupId }) => ({ ...port, UserIdGroupPairs: [{ GroupId }] })),
  ];
}

/** Removes duplicate security group rules, because EC2 rejects a call that contains a rule twice. */
function distinct(ways: readonly IpPermission[]): IpPermission[] {
  return [...new Map(ways.map((one) => [JSON.stringify(one), one])).values()];
}

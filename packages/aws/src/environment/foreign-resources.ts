import {
  type EC2Client,
  type NetworkInterface,
  paginateDescribeNetworkInterfaces,
  paginateDescribeSecurityGroups,
  paginateDescribeSubnets,
  type Tag,
} from '@aws-sdk/client-ec2';
import { ownerFilters } from '../ec2/cluster.js';
import { describeInstances } from '../ec2/instance.js';
import { readIfAllowed } from '../ec2/instance-settings.js';
import { isClientAgent, tagKeys, tagOf } from '../ec2/tags.js';
import { interfaceName } from './subnets.js';

/** The cluster that owns a VPC. `own` has the ids of resources that belong to it even if they have lost their tags. */
export interface VpcOwner {
  readonly environment: string;
  readonly cluster: string;
  readonly own: ReadonlySet<string>;
}

/**
 * Names the resources in a cluster's VPC that do not belong to the cluster, and that block deleting its subnets or the VPC. Resources that
 * cannot be listed are omitted. https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DeleteVpc.html
 */
export async function listForeignResourcesInVpc(
  ec2: EC2Client,
  vpc: string,
  owner: VpcOwner,
): Promise<readonly string[]> {
  const found = await Promise.all([
    readIfAllowed(listForeignInterfaces(ec2, inside(vpc), owner)),
    readIfAllowed(listForeignSubnets(ec2, vpc, owner)),
    readIfAllowed(listForeignGroups(ec2, inside(vpc), owner)),
  ]);
  return found.flatMap((names) => names ?? []);
}

/**
 * Names the foreign interfaces and groups that use a cluster's security groups, which blocks deleting them. Resources that cannot be listed
 * are omitted. https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DeleteSecurityGroup.html
 */
export async function listForeignUsersOfGroups(
  ec2: EC2Client,
  groups: readonly string[],
  owner: VpcOwner,
): Promise<readonly string[]> {
  if (groups.length === 0) return [];
  const by = (Name: string): Inside => ({ Filters: [{ Name, Values: [...groups] }] });
  const found = await Promise.all([
    readIfAllowed(listForeignInterfaces(ec2, by('group-id'), owner)),
    readIfAllowed(listForeignGroups(ec2, by('ip-permission.group-id'), owner)),
    readIfAllowed(listForeignGroups(ec2, by('egress.ip-permission.group-id'), owner)),
  ]);
  return [...new Set(found.flatMap((names) => names ?? []))];
}

async function listForeignInterfaces(
  ec2: EC2Client,
  which: Inside,
  owner: VpcOwner,
): Promise<readonly string[]> {
  // Include terminating instances, whose interfaces are listed until they are gone.
  const instances = await describeInstances(ec2, { Filters: ownerFilters(owner) });
  const members = instances.filter(({ tags }) => !isClientAgent(tags));
  const machines = new Set(members.map(({ id }) => id));
  const names: string[] = [];
  for await (const { NetworkInterfaces = [] } of paginateDescribeNetworkInterfaces({ client: ec2 }, which))
    for (const one of NetworkInterfaces) if (!endsWith(one, machines, owner)) names.push(interfaceName(one));
  return names;
}

/** Whether an interface is deleted along with the cluster. A manually attached one may outlive its instance. */
function endsWith(
  { Attachment, TagSet }: NetworkInterface,
  machines: ReadonlySet<string>,
  owner: VpcOwner,
): boolean {
  const machine = Attachment?.InstanceId;
  if (machine === undefined) return isTagged(TagSet, owner);
  return machines.has(machine) && Attachment?.DeleteOnTermination !== false;
}

async function listForeignSubnets(ec2: EC2Client, vpc: string, owner: VpcOwner): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const { Subnets = [] } of paginateDescribeSubnets({ client: ec2 }, inside(vpc)))
    for (const { SubnetId = '', Tags } of Subnets)
      if (!owner.own.has(SubnetId) && !isTagged(Tags, owner)) names.push(`subnet ${SubnetId}`);
  return names;
}

/** Names the foreign security groups. The default group is deleted with its VPC. */
async function listForeignGroups(ec2: EC2Client, which: Inside, owner: VpcOwner): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const { SecurityGroups = [] } of paginateDescribeSecurityGroups({ client: ec2 }, which))
    for (const { GroupId = '', GroupName = '', Tags } of SecurityGroups)
      if (GroupName !== 'default' && !owner.own.has(GroupId) && !isTagged(Tags, owner))
        names.push(`security group ${GroupId} (${GroupName})`);
  return names;
}

interface Inside {
  readonly Filters: { Name: string; Values: string[] }[];
}

function inside(vpc: string): Inside {
  return { Filters: [{ Name: 'vpc-id', Values: [vpc] }] };
}

function isTagged(tags: readonly Tag[] | undefined, { environment, cluster }: VpcOwner): boolean {
  return tagOf(tags, tagKeys.environment) === environment && tagOf(tags, tagKeys.cluster) === cluster;
}

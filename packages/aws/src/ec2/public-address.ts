import { type EC2Client, type Instance, paginateDescribeSubnets } from '@aws-sdk/client-ec2';
import type { Loss } from '@moult/rolling-upgrade/internal';
import { readIfAllowed, describeRawInstances } from './instance-settings.js';
import { readVpcRoutes, subnetRoute } from './vpc-routes.js';

/** An automatically assigned public address that an instance's replacement would not get. */
export interface AddressLost {
  readonly instance: string;
  readonly address: string;
  readonly subnet: string;
  /** The subnet's other route to AWS APIs, such as a NAT gateway or VPC endpoints; null if there is none. */
  readonly otherRoute: string | null;
}

/**
 * Detects that an instance's replacement would get no public address, because its subnet no longer assigns them. Null for an Elastic IP
 * address, or if the subnet cannot be read. https://docs.aws.amazon.com/vpc/latest/userguide/subnet-public-ip.html
 */
export async function detectAddressLoss(ec2: EC2Client, instance: Instance): Promise<AddressLost | null> {
  const { InstanceId = '', SubnetId: subnet, VpcId: vpc, NetworkInterfaces = [] } = instance;
  const primary = NetworkInterfaces.find(({ Attachment }) => Attachment?.DeviceIndex === 0);
  const { IpOwnerId, PublicIp: address } = primary?.Association ?? {};
  if (subnet === undefined || vpc === undefined || address === undefined || IpOwnerId !== 'amazon')
    return null;
  if ((await readIfAllowed(givesAddresses(ec2, subnet))) !== false) return null;
  const otherRoute = await readIfAllowed(findOutboundRoute(ec2, { subnet, vpc }));
  return { instance: InstanceId, address, subnet, otherRoute: otherRoute ?? null };
}

/** Finds the instances whose replacements would have neither a public address nor another route to AWS APIs. */
export async function findLostAddresses(
  ec2: EC2Client,
  ids: readonly string[],
): Promise<readonly AddressLost[]> {
  if (ids.length === 0) return [];
  const found = await describeRawInstances(ec2, [{ Name: 'instance-id', Values: [...ids] }]);
  const lost = await Promise.all(found.map((instance) => detectAddressLoss(ec2, instance)));
  return lost.flatMap((one) => (one === null || one.otherRoute !== null ? [] : [one]));
}

/** Explains why an instance is not launched, and how to fix it. Pure. */
export function describeLostAddress({ instance, address, subnet }: AddressLost): string {
  return (
    `${instance} has the public address ${address}, and its subnet ${subnet}` +
    ' assigns none to new instances: a replacement would be unreachable and could not read its secrets. ' +
    'Enable auto-assignment of public IP addresses in the subnet, or give it a NAT gateway.'
  );
}

/** Describes the lost public address as a warning for a plan. Pure. */
export function addressLoss({ address, subnet, otherRoute }: AddressLost): Loss {
  return {
    what: 'the public address',
    before: address,
    after: 'none',
    next: `Its subnet ${subnet} gives none any more${otherRoute === null ? '' : `, and has ${otherRoute}`}: make sure that new machines can be reached.`,
  };
}

async function givesAddresses(ec2: EC2Client, subnet: string): Promise<boolean | undefined> {
  const which = { Filters: [{ Name: 'subnet-id', Values: [subnet] }] };
  for await (const { Subnets = [] } of paginateDescribeSubnets({ client: ec2 }, which))
    for (const { MapPublicIpOnLaunch } of Subnets) return MapPublicIpOnLaunch;
  return undefined;
}

/** The AWS APIs that any service's instances may call at boot. */
const called = ['ec2', 'ssm'] as const;

async function findOutboundRoute(
  ec2: EC2Client,
  { subnet, vpc }: { readonly subnet: string; readonly vpc: string },
): Promise<string | null> {
  const route = subnetRoute(await readVpcRoutes(ec2, vpc), subnet, { call: called, publicAddress: 'no' });
  return route.kind === 'way' ? route.says : null;
}

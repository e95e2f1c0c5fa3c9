import {
  type EC2Client,
  GetSubnetCidrReservationsCommand,
  type NetworkInterface,
  paginateDescribeNetworkInterfaces,
  paginateDescribeSubnets,
} from '@aws-sdk/client-ec2';
import { tagKeys, tagOf } from '../ec2/tags.js';

/** A subnet, whether or not Moult created it. */
export interface SubnetFound {
  readonly id: string;
  readonly vpc: string;
  readonly zone: string;
  /** The subnet's IPv4 CIDR block. */
  readonly block: string;
}

/** Subnets by their ids, in this order; those that do not exist are left out. */
export async function findSubnets(ec2: EC2Client, ids: readonly string[]): Promise<readonly SubnetFound[]> {
  const found: SubnetFound[] = [];
  // Use a filter, so that an unknown id causes no error.
  const which = { Filters: [{ Name: 'subnet-id', Values: [...ids] }] };
  for await (const { Subnets = [] } of paginateDescribeSubnets({ client: ec2 }, which))
    for (const { SubnetId = '', VpcId = '', AvailabilityZone = '', CidrBlock = '' } of Subnets)
      found.push({ id: SubnetId, vpc: VpcId, zone: AvailabilityZone, block: CidrBlock });
  return ids.flatMap((id) => found.find((one) => one.id === id) ?? []);
}

/** A private address that a network interface has. */
export interface AddressUse {
  readonly address: string;
  readonly subnet: string;
  /** Id of the interface. */
  readonly interface: string;
  /** A description of the interface: `network interface eni-1 (of instance i-1)`. */
  readonly says: string;
  /** The interface's environment and cluster tags. */
  readonly environment: string | undefined;
  readonly cluster: string | undefined;
}

/** Every address that is in use in these subnets. */
export async function listUsedAddresses(
  ec2: EC2Client,
  subnets: readonly string[],
): Promise<readonly AddressUse[]> {
  const found: AddressUse[] = [];
  const which = { Filters: [{ Name: 'subnet-id', Values: [...subnets] }] };
  for await (const { NetworkInterfaces = [] } of paginateDescribeNetworkInterfaces({ client: ec2 }, which))
    found.push(...NetworkInterfaces.flatMap(usesOf));
  return found;
}

function usesOf(one: NetworkInterface): readonly AddressUse[] {
  const { NetworkInterfaceId: id = '', SubnetId: subnet = '', PrivateIpAddresses = [], TagSet } = one;
  return PrivateIpAddresses.flatMap(({ PrivateIpAddress: address }) =>
    address === undefined
      ? []
      : [
          {
            address,
            subnet,
            interface: id,
            says: interfaceName(one),
            environment: tagOf(TagSet, tagKeys.environment),
            cluster: tagOf(TagSet, tagKeys.cluster),
          },
        ],
  );
}

/** Describes a network interface by its id and its instance or description. */
export function interfaceName({
  NetworkInterfaceId = '',
  Attachment,
  Description = '',
}: NetworkInterface): string {
  const machine = Attachment?.InstanceId;
  const what = machine === undefined ? Description : `of instance ${machine}`;
  return `network interface ${NetworkInterfaceId}${what === '' ? '' : ` (${what})`}`;
}

/** A subnet's CIDR reservations. */
export async function listReservedBlocks(ec2: EC2Client, SubnetId: string): Promise<readonly string[]> {
  const { SubnetIpv4CidrReservations = [] } = await ec2.send(
    new GetSubnetCidrReservationsCommand({ SubnetId }),
  );
  return SubnetIpv4CidrReservations.flatMap(({ Cidr }) => Cidr ?? []);
}

import type { ControlPlane, ParsedXml } from '../context.js';
import type { FreeInterface, NetworkDirectory, Subnet } from '../directory.js';
import { ApiError, noDefaultVpc } from '../protocol/error.js';
import { leaf, members } from '../protocol/read-xml.js';

/** Looks up VPCs, subnets and security groups in moto. */
export function motoNetworks(plane: ControlPlane, hasDefaultVpc = true): NetworkDirectory {
  return {
    subnet: async (subnetId) =>
      completeSubnet(plane, await describeFirstSubnet(plane, { 'SubnetId.1': subnetId })),
    defaultSubnet: async (zone) => {
      if (!hasDefaultVpc) throw noDefaultVpc();
      const filters = zone === undefined ? {} : filter(2, 'availability-zone', zone);
      const found = await describeFirstSubnet(plane, { ...filter(1, 'default-for-az', 'true'), ...filters });
      return completeSubnet(plane, found);
    },
    zones: async () =>
      members(await plane.ec2('DescribeAvailabilityZones', {}), 'availabilityZoneInfo')
        .map((zone) => leaf(zone, 'zoneName'))
        .sort(),
    reservations: async (subnetId) => {
      const answer = await plane.ec2('GetSubnetCidrReservations', { SubnetId: subnetId });
      return members(answer, 'subnetIpv4CidrReservationSet').map((item) => leaf(item, 'cidr'));
    },
    interfaces: (subnetId) => freeInterfaces(plane, subnetId),
    interfaceAddresses: async (subnetId) =>
      (await freeInterfaces(plane, subnetId)).flatMap(({ addresses }) => addresses),
    subnetOfInterface: (id) => findSubnetOfInterface(plane, id),
    groups: (vpcId, wanted) => findGroups(plane, vpcId, wanted),
  };
}

async function freeInterfaces(plane: ControlPlane, subnetId: string): Promise<readonly FreeInterface[]> {
  const answer = await plane.ec2('DescribeNetworkInterfaces', filter(1, 'subnet-id', subnetId));
  return members(answer, 'networkInterfaceSet').map((eni) => {
    const primary = leaf(eni, 'privateIpAddress');
    const all = members(eni, 'privateIpAddressesSet').map((item) => leaf(item, 'privateIpAddress'));
    return {
      id: leaf(eni, 'networkInterfaceId'),
      addresses: [...new Set([...(primary === '' ? [] : [primary]), ...all])],
    };
  });
}

async function findSubnetOfInterface(plane: ControlPlane, id: string): Promise<string | undefined> {
  try {
    const answer = await plane.ec2('DescribeNetworkInterfaces', { 'NetworkInterfaceId.1': id });
    const [eni] = members(answer, 'networkInterfaceSet');
    return eni === undefined ? undefined : leaf(eni, 'subnetId');
  } catch (cause) {
    if (cause instanceof ApiError && cause.code.startsWith('InvalidNetworkInterfaceID')) return undefined;
    throw cause;
  }
}

function filter(n: number, name: string, value: string): Record<string, string> {
  return { [`Filter.${n}.Name`]: name, [`Filter.${n}.Value.1`]: value };
}

async function describeFirstSubnet(plane: ControlPlane, params: Record<string, string>): Promise<ParsedXml> {
  const [subnet] = members(await plane.ec2('DescribeSubnets', params), 'subnetSet');
  if (subnet === undefined) {
    throw new ApiError('MissingInput', 'No subnets found for the default VPC. Please specify a subnet.');
  }
  return subnet;
}

async function completeSubnet(plane: ControlPlane, subnet: ParsedXml): Promise<Subnet> {
  const vpcId = leaf(subnet, 'vpcId');
  const [vpc] = members(await plane.ec2('DescribeVpcs', { 'VpcId.1': vpcId }), 'vpcSet');
  const vpcCidr = leaf(vpc, 'cidrBlock');
  const secondaryCidrs = members(vpc ?? {}, 'cidrBlockAssociationSet')
    .filter((one) => leaf(one, 'cidrBlockState', 'state') === 'associated')
    .map((one) => leaf(one, 'cidrBlock'))
    .filter((cidr) => cidr !== vpcCidr);
  return {
    placement: {
      vpcId,
      vpcCidr,
      ...(secondaryCidrs.length === 0 ? {} : { secondaryCidrs }),
      subnetId: leaf(subnet, 'subnetId'),
      subnetCidr: leaf(subnet, 'cidrBlock'),
      zone: leaf(subnet, 'availabilityZone'),
    },
    mapsPublicIps: leaf(subnet, 'mapPublicIpOnLaunch') === 'true',
  };
}

async function findGroups(
  plane: ControlPlane,
  vpcId: string,
  wanted: { ids: readonly string[]; names: readonly string[] },
): Promise<{ id: string; name: string }[]> {
  const names = wanted.ids.length + wanted.names.length === 0 ? ['default'] : wanted.names;
  const answer = await plane.ec2('DescribeSecurityGroups', filter(1, 'vpc-id', vpcId));
  const known = members(answer, 'securityGroupInfo').map((group) => ({
    id: leaf(group, 'groupId'),
    name: leaf(group, 'groupName'),
  }));
  const pick = (found: { id: string; name: string } | undefined, asked: string) => {
    if (found !== undefined) return found;
    throw new ApiError(
      'InvalidGroup.NotFound',
      `The security group '${asked}' does not exist in VPC '${vpcId}'`,
    );
  };
  return [
    ...wanted.ids.map((id) =>
      pick(
        known.find((group) => group.id === id),
        id,
      ),
    ),
    ...names.map((name) =>
      pick(
        known.find((group) => group.name === name),
        name,
      ),
    ),
  ];
}

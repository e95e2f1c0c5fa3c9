import type { Context } from '../context.js';
import type { Subnet } from '../directory.js';
import { isOffered, requireOffered } from '../faults/offerings.js';
import { type AddressSpace, inCidr } from '../model/addresses.js';
import type { Image } from '../model/image.js';
import type { GroupRef, ProfileRef } from '../model/instance.js';
import { instanceTypes, type InstanceType } from '../model/instance-types.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { HostConflict } from '../machines/port.js';
import { createSerial } from '../machines/serial.js';
import { networkRequest, type NetworkRequest } from './network.js';
import type { LaunchRequest } from './request.js';

/** The inputs of a launch, which are all looked up before it is planned. */
export interface LaunchFacts {
  readonly request: LaunchRequest;
  readonly image: Image;
  readonly type: InstanceType;
  readonly network: NetworkRequest;
  readonly subnet: Subnet;
  readonly space: AddressSpace;
  readonly groups: readonly GroupRef[];
  readonly key: { readonly name: string; readonly openSshKey: string } | undefined;
  readonly profile: ProfileRef | undefined;
}

/** The size limit of user data in bytes, before base64 encoding: https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/user-data.html */
const maxUserData = 16 * 1024;

/** Looks up the resources that a launch names, and refuses unknown names and invalid combinations. */
export async function gatherLaunch(context: Context, request: LaunchRequest): Promise<LaunchFacts> {
  checkUserData(request.UserData ?? '');
  const image = usableImage(context, request.ImageId);
  const type = knownType(request.InstanceType);
  const network = networkRequest(request);
  checkArchitecture(type, image);
  const subnet =
    network.subnetId === undefined
      ? await context.networks.defaultSubnet(await chooseZone(context, request, type))
      : await context.networks.subnet(network.subnetId);
  checkZone(request.Placement?.AvailabilityZone, subnet);
  const offering = { zone: subnet.placement.zone, instanceType: type.name };
  if (!isOffered(context.faults, offering)) {
    requireOffered(context.faults, offering, await context.networks.zones());
  }
  const { vpcId, subnetId, subnetCidr } = subnet.placement;
  const [groups, key, profile, reserved, taken] = await Promise.all([
    context.networks.groups(vpcId, { ids: network.groupIds, names: network.groupNames }),
    request.KeyName === undefined ? undefined : context.launches.keyPair(request.KeyName),
    resolveProfile(context, request),
    context.networks.reservations(subnetId),
    context.networks.interfaceAddresses(subnetId),
  ]);
  await bringUpBlock(context, subnet.placement);
  return {
    request,
    image,
    type,
    network,
    subnet,
    space: { cidr: subnetCidr, reserved, taken, random: context.addressRandom },
    groups,
    key,
    profile,
  };
}

/** Creates a VPC's bridge. This happens in CreateVpc, or at the first launch for the default VPC. */
export async function bringUpNetwork(context: Context, vpcId: string, cidr: string): Promise<void> {
  try {
    await context.host.networks.create(vpcId, cidr);
  } catch (cause) {
    if (cause instanceof HostConflict) throw new ApiError('InvalidVpc.Range', cause.message);
    throw cause;
  }
}

/** Serializes changes of a bridge's CIDR block, so that parallel launches do not make the same change twice. */
const inTurn = createSerial();

/**
 * The container engine gives a bridge one CIDR block. In a VPC with several, the bridge therefore moves to the block of the subnet that
 * is launched into, which is possible only while no instance is in another block.
 */
async function bringUpBlock(context: Context, placement: Subnet['placement']): Promise<void> {
  const { vpcId, vpcCidr, secondaryCidrs = [] } = placement;
  if (secondaryCidrs.length === 0) return bringUpNetwork(context, vpcId, vpcCidr);
  const blockOf = ({ subnetCidr }: Subnet['placement']): string =>
    secondaryCidrs.find((cidr) => inCidr(subnetCidr.replace(/\/\d+$/, ''), cidr)) ?? vpcCidr;
  const block = blockOf(placement);
  return inTurn(async () => {
    const living = context.store.instances
      .all()
      .filter((one) => one.placement.vpcId === vpcId && one.state !== 'terminated');
    if (living.some((one) => blockOf(one.placement) !== block))
      throw unsupported('instances in more than one CIDR block of a VPC');
    await bringUpNetwork(context, vpcId, block).catch(async (error: unknown) => {
      if (living.length > 0 || !(error instanceof ApiError)) throw error;
      await context.host.networks.remove(vpcId);
      await bringUpNetwork(context, vpcId, block);
    });
  });
}

/** Validates user data: it must be base64 and at most 16 KiB when decoded. */
export function checkUserData(encoded: string): void {
  if (encoded === '') return;
  if (!/^[A-Za-z0-9+/\s]+={0,2}\s*$/.test(encoded)) {
    throw new ApiError('InvalidParameterValue', 'Invalid BASE64 encoding of user data.');
  }
  if (Buffer.from(encoded, 'base64').length > maxUserData) {
    throw new ApiError('InvalidParameterValue', `User data is limited to ${maxUserData} bytes`);
  }
}

function usableImage(context: Context, imageId: string): Image {
  const image = context.store.images.get(imageId);
  if (image === undefined || image.state === 'deregistered') {
    throw new ApiError('InvalidAMIID.NotFound', `The image id '[${imageId}]' does not exist`);
  }
  if (image.state !== 'available') {
    throw new ApiError(
      'InvalidAMIID.Unavailable',
      `The image ID '${imageId}' is not available: ${image.state}`,
    );
  }
  return image;
}

function knownType(name: string | undefined): InstanceType {
  // EC2 would fall back to m1.small, a type of 2006 that no current image boots on.
  if (name === undefined) throw unsupported('a launch without InstanceType');
  const type = instanceTypes.get(name);
  if (type === undefined)
    throw new ApiError('InvalidParameterValue', `Invalid value '${name}' for InstanceType.`);
  return type;
}

/** Returns the requested zone or, like EC2, one that offers the instance type. Undefined means that any zone will do. */
async function chooseZone(
  { faults, networks }: Context,
  request: LaunchRequest,
  { name }: InstanceType,
): Promise<string | undefined> {
  const asked = request.Placement?.AvailabilityZone;
  if (asked !== undefined || !faults.list().some(({ fault }) => fault.kind === 'not-offered')) return asked;
  return (await networks.zones()).find((zone) => isOffered(faults, { zone, instanceType: name }));
}

/** The error text is EC2's: https://github.com/skypilot-org/skypilot/issues/6315 */
function checkArchitecture(type: InstanceType, image: Image): void {
  if (type.architecture === image.architecture) return;
  throw new ApiError(
    'InvalidParameterValue',
    `The architecture '${type.architecture}' of the specified instance type does not match the architecture '${image.architecture}' of the specified AMI. ` +
      "Specify an instance type and an AMI that have matching architectures, and try again. You can use 'describe-instance-types' or " +
      "'describe-images' to discover the architecture of the instance type or AMI.",
  );
}

function checkZone(zone: string | undefined, subnet: Subnet): void {
  if (zone === undefined || zone === subnet.placement.zone) return;
  throw new ApiError(
    'InvalidParameterValue',
    `Value (${zone}) for parameter availabilityZone is invalid. Subnet '${subnet.placement.subnetId}' is in the availability zone ${subnet.placement.zone}`,
  );
}

async function resolveProfile(context: Context, request: LaunchRequest): Promise<ProfileRef | undefined> {
  const asked = request.IamInstanceProfile;
  if (asked?.Arn === undefined && asked?.Name === undefined) return undefined;
  return context.launches.profile({ arn: asked.Arn, name: asked.Name });
}

import type { Instance, InstanceNetworkInterface } from '@aws-sdk/client-ec2';
import type { Loss } from '@moult/rolling-upgrade/internal';
import type { InstanceSettings } from './instance-settings.js';
import { isReadableKey, userTags } from './kept-settings.js';
import { tagKeys, tagOf } from './tags.js';

/** The resources that belong to a node, and move to its next instance. */
export interface NodeOwns {
  readonly volumeId: string;
  readonly serviceAddress: string;
}

/** The manual changes to an instance that cannot or must not be carried over to its replacement. Pure. */
export function lostSettings(old: InstanceSettings, node: NodeOwns, instanceType?: string): readonly Loss[] {
  const { instance } = old;
  return [
    ...otherType(instance, instanceType),
    ...addresses(instance, node),
    ...otherInterfaces(instance),
    ...otherVolumes(old, node),
    ...permissionDependent(old),
    ...profile(old),
    ...reservation(instance),
    ...rebootMigration(instance),
    ...metadata(instance),
    ...invalidTags(old),
  ];
}

/** Reports that the old instance's type is not carried over, which happens only if a different type is requested explicitly. */
function otherType({ InstanceType }: Instance, asked: string | undefined): readonly Loss[] {
  if (asked === undefined || InstanceType === undefined || InstanceType === asked) return [];
  return [lost('the instance type', InstanceType, asked, 'This is the configured instance type.')];
}

function addresses({ NetworkInterfaces = [] }: Instance, { serviceAddress }: NodeOwns): readonly Loss[] {
  const primary = NetworkInterfaces.find(isPrimary);
  if (primary === undefined) return [];
  const { Association, PrivateIpAddresses = [], Ipv6Addresses = [] } = primary;
  // Addresses from EC2's pool have the owner `amazon`; an Elastic IP address belongs to an account.
  const elastic = PrivateIpAddresses.flatMap((one) => one.Association ?? []).concat(Association ?? []);
  const ours = new Set(
    elastic.flatMap(({ IpOwnerId, PublicIp = '' }) =>
      IpOwnerId === undefined || IpOwnerId === 'amazon' ? [] : [PublicIp],
    ),
  );
  const more = PrivateIpAddresses.flatMap(({ Primary, PrivateIpAddress = '' }) =>
    Primary === true || PrivateIpAddress === serviceAddress || PrivateIpAddress === primary.PrivateIpAddress
      ? []
      : [PrivateIpAddress],
  );
  const associate = 'Associate it with the new machine afterwards.';
  const assign = 'Assign it to the new machine afterwards.';
  return [
    ...[...ours].map((ip) => lost('the Elastic IP address', ip, 'none', associate)),
    ...more.map((ip) => lost('the additional private address', ip, 'none', assign)),
    ...Ipv6Addresses.map(({ Ipv6Address = '' }) =>
      lost('the IPv6 address', Ipv6Address, 'what the subnet gives', assign),
    ),
  ];
}

function otherInterfaces({ NetworkInterfaces = [] }: Instance): readonly Loss[] {
  return NetworkInterfaces.filter((one) => !isPrimary(one)).map(({ NetworkInterfaceId = '' }) =>
    lost(
      'the additional network interface',
      NetworkInterfaceId,
      'none',
      'Attach it to the new machine afterwards.',
    ),
  );
}

function isPrimary({ Attachment }: InstanceNetworkInterface): boolean {
  return Attachment?.DeviceIndex === 0;
}

/** Additional volumes that did not come with the image. They outlive the instance, but are not attached to its replacement. */
function otherVolumes({ instance, volumes }: InstanceSettings, { volumeId }: NodeOwns): readonly Loss[] {
  const { BlockDeviceMappings = [], RootDeviceName, Tags } = instance;
  const token = tagOf(Tags, tagKeys.token);
  return BlockDeviceMappings.flatMap(({ DeviceName = '', Ebs }) => {
    const id = Ebs?.VolumeId;
    if (id === undefined || DeviceName === RootDeviceName || id === volumeId) return [];
    const made = tagOf(volumes.find(({ VolumeId }) => VolumeId === id)?.Tags, tagKeys.token);
    if (made !== undefined && made === token) return [];
    const next = 'It keeps its data: attach it to the new machine afterwards.';
    return [lost('the additional volume', `${id} at ${DeviceName}`, 'detached', next)];
  });
}

/**
 * Manually added security groups and placement groups. A replacement keeps them only if the operator may use them, which Moult's own IAM
 * policy does not allow.
 */
function permissionDependent({ instance, template }: InstanceSettings): readonly Loss[] {
  const known = template?.SecurityGroupIds;
  const added = (instance.SecurityGroups ?? []).flatMap(({ GroupId = '' }) =>
    known === undefined || known.includes(GroupId) ? [] : [GroupId],
  );
  const group = instance.Placement?.GroupName ?? '';
  const isOwn = group === (template?.Placement?.GroupName ?? '');
  const after = 'kept if these credentials may use it, otherwise none';
  const next = 'Check the new instance afterwards.';
  const licences = (instance.Licenses ?? []).flatMap(({ LicenseConfigurationArn: arn = '' }) =>
    template?.LicenseSpecifications?.some((one) => one.LicenseConfigurationArn === arn) === true ? [] : [arn],
  );
  return [
    ...licences.map((arn) => lost('the licence', arn, after, next)),
    ...added.map((id) => lost('the added security group', id, after, next)),
    ...(isOwn ? [] : [lost('the placement group', group, after, next)]),
  ];
}

function profile({ instance, template }: InstanceSettings): readonly Loss[] {
  const own = template?.IamInstanceProfile;
  const now = instance.IamInstanceProfile?.Arn?.split('/').at(-1);
  const previous = own?.Name ?? own?.Arn?.split('/').at(-1);
  if (now === undefined || previous === undefined || now === previous) return [];
  const next = `Add the permissions that the instance needs to ${previous}, with which a node reads its secrets.`;
  return [lost('the instance profile', now, previous, next)];
}

function reservation({ CapacityReservationSpecification }: Instance): readonly Loss[] {
  const target = CapacityReservationSpecification?.CapacityReservationTarget;
  const id = target?.CapacityReservationId ?? target?.CapacityReservationResourceGroupArn;
  if (id === undefined) return [];
  return [
    lost(
      'the capacity reservation',
      id,
      'any that fits',
      'Target it at the new machine while that is stopped.',
    ),
  ];
}

/** The setting that disables migration at a maintenance reboot, which RunInstances does not accept. */
function rebootMigration({ MaintenanceOptions }: Instance): readonly Loss[] {
  if (MaintenanceOptions?.RebootMigration !== 'disabled') return [];
  const next = 'Switch it off on the new machine afterwards.';
  return [lost('migration at a reboot', 'disabled', 'default', next)];
}

function metadata({ MetadataOptions, State }: Instance): readonly Loss[] {
  if (State?.Name === 'terminated') return [];
  const next = 'The image needs it to identify its node.';
  return [
    ...(MetadataOptions?.HttpEndpoint === 'disabled'
      ? [lost('the metadata service', 'disabled', 'enabled', next)]
      : []),
    ...(MetadataOptions?.InstanceMetadataTags === 'disabled'
      ? [lost('tags in the metadata', 'disabled', 'enabled', next)]
      : []),
  ];
}

function invalidTags({ instance }: InstanceSettings): readonly Loss[] {
  const others = Object.keys(userTags(instance.Tags ?? [])).filter((key) => !isReadableKey(key));
  const next =
    'EC2 takes letters, digits and + - = . , _ : @ in keys that a machine can read: use another key.';
  return others.map((key) => lost('the tag', key, 'none', next));
}

function lost(what: string, before: string, after: string, next: string): Loss {
  return { what, before, after, next };
}

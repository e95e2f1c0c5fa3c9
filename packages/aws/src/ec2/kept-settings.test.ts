import type { Instance, ResponseLaunchTemplateData, Volume } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import type { InstanceSettings } from './instance-settings.js';
import { keptSettings } from './kept-settings.js';
import { lostSettings } from './lost-settings.js';

/** A cluster's launch template. */
const template: ResponseLaunchTemplateData = {
  InstanceType: 't3.small',
  SecurityGroupIds: ['sg-own'],
  IamInstanceProfile: { Name: 'prod-consul' },
  MetadataOptions: {
    HttpEndpoint: 'enabled',
    HttpTokens: 'required',
    HttpPutResponseHopLimit: 1,
    InstanceMetadataTags: 'enabled',
  },
  BlockDeviceMappings: [
    { DeviceName: '/dev/xvda', Ebs: { Encrypted: true, VolumeType: 'gp3', DeleteOnTermination: true } },
  ],
};

/** An instance that is unchanged since its launch. */
const launched: Instance = {
  InstanceType: 't3.small',
  RootDeviceName: '/dev/xvda',
  BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeId: 'vol-root' } }],
  SecurityGroups: [{ GroupId: 'sg-own' }],
  IamInstanceProfile: { Arn: 'arn:aws:iam::123456789012:instance-profile/moult/prod/consul/prod-consul' },
  Monitoring: { State: 'disabled' },
  EbsOptimized: false,
  SourceDestCheck: true,
  Placement: { AvailabilityZone: 'us-east-1a', GroupName: '', Tenancy: 'default' },
  CpuOptions: { CoreCount: 1, ThreadsPerCore: 2 },
  MaintenanceOptions: { AutoRecovery: 'default' },
  CapacityReservationSpecification: { CapacityReservationPreference: 'open' },
  PrivateDnsNameOptions: { HostnameType: 'ip-name', EnableResourceNameDnsARecord: false },
  MetadataOptions: {
    State: 'applied',
    HttpEndpoint: 'enabled',
    HttpTokens: 'required',
    HttpPutResponseHopLimit: 1,
    InstanceMetadataTags: 'enabled',
    HttpProtocolIpv6: 'disabled',
  },
  NetworkInterfaces: [
    {
      Attachment: { DeviceIndex: 0 },
      PrivateIpAddress: '10.0.0.40',
      PrivateIpAddresses: [
        { Primary: true, PrivateIpAddress: '10.0.0.40' },
        { Primary: false, PrivateIpAddress: '10.0.0.16' },
      ],
      Association: { PublicIp: '203.0.113.1', IpOwnerId: 'amazon' },
    },
  ],
  Tags: [
    { Key: 'Name', Value: 'consul-1' },
    { Key: 'moult:token', Value: 't' },
  ],
};
const root: Volume = { VolumeId: 'vol-root', Size: 8, VolumeType: 'gp3', Iops: 3_000, Throughput: 125 };

function settingsOf(instance: Instance = {}, more: Partial<InstanceSettings> = {}): InstanceSettings {
  return {
    instance: { ...launched, ...instance },
    volumes: [root],
    interfaceTags: [],
    credits: undefined,
    shutdownBehavior: 'stop',
    type: { hypervisor: 'nitro', architectures: ['x86_64'], cores: 1, threadsPerCore: 2 },
    template,
    ...more,
  };
}

const node = { volumeId: 'vol-data', serviceAddress: '10.0.0.16' };

/** The parameters that the next launch adds to its template. */
function requestAfter(instance: Instance, more: Partial<InstanceSettings> = {}, next = template): object {
  const { request, uses } = keptSettings(settingsOf(instance, more), next, { rootGiB: 8 });
  return { ...request, ...uses };
}

test('an unchanged instance adds no launch parameters and loses nothing', () => {
  const kept = keptSettings(settingsOf(), template, { rootGiB: 8 });
  expect(kept).toMatchObject({ request: {}, uses: {}, tags: { instance: { Name: 'consul-1' } } });
  expect(Object.keys({ ...kept.request, ...kept.uses })).toEqual([]);
  expect(lostSettings(settingsOf(), node)).toEqual([]);
});

// The settings that an owner can change on an instance, from EC2's list of Modify… actions.
test.each<readonly [string, Instance, Partial<InstanceSettings>, object]>([
  ['type', { InstanceType: 'm7i.large' }, {}, { InstanceType: 'm7i.large' }],
  ['monitoring', { Monitoring: { State: 'enabled' } }, {}, { Monitoring: { Enabled: true } }],
  ['credits', {}, { credits: 'standard' }, { CreditSpecification: { CpuCredits: 'standard' } }],
  [
    'shutdown behaviour',
    {},
    { shutdownBehavior: 'terminate' },
    { InstanceInitiatedShutdownBehavior: 'terminate' },
  ],
  [
    'hop limit',
    { MetadataOptions: { ...launched.MetadataOptions, HttpPutResponseHopLimit: 2 } },
    {},
    {
      MetadataOptions: {
        HttpEndpoint: 'enabled',
        HttpTokens: 'required',
        HttpPutResponseHopLimit: 2,
        InstanceMetadataTags: 'enabled',
      },
    },
  ],
  [
    'security groups',
    { SecurityGroups: [{ GroupId: 'sg-own' }, { GroupId: 'sg-theirs' }] },
    {},
    { SecurityGroupIds: ['sg-own', 'sg-theirs'] },
  ],
  [
    'placement',
    { Placement: { GroupName: 'apart', Tenancy: 'default' } },
    {},
    { Placement: { GroupName: 'apart' } },
  ],
  [
    'recovery',
    { MaintenanceOptions: { AutoRecovery: 'disabled' } },
    {},
    { MaintenanceOptions: { AutoRecovery: 'disabled' } },
  ],
  [
    'processors',
    { CpuOptions: { CoreCount: 1, ThreadsPerCore: 1 } },
    {},
    { CpuOptions: { CoreCount: 1, ThreadsPerCore: 1 } },
  ],
  [
    'bandwidth',
    { NetworkPerformanceOptions: { BandwidthWeighting: 'vpc-1' } },
    {},
    { NetworkPerformanceOptions: { BandwidthWeighting: 'vpc-1' } },
  ],
  ['throughput of EBS', { EbsOptimized: true }, {}, { EbsOptimized: true }],
  [
    'names in DNS',
    { PrivateDnsNameOptions: { HostnameType: 'resource-name' } },
    {},
    { PrivateDnsNameOptions: { HostnameType: 'resource-name' } },
  ],
  [
    'licences',
    { Licenses: [{ LicenseConfigurationArn: 'arn:lic' }] },
    {},
    { LicenseSpecifications: [{ LicenseConfigurationArn: 'arn:lic' }] },
  ],
  [
    'size of the root disk',
    {},
    { volumes: [{ ...root, Size: 20 }] },
    { BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { Encrypted: true, VolumeSize: 20 } }] },
  ],
  [
    'speed of the root disk',
    {},
    { volumes: [{ ...root, Iops: 6_000 }] },
    { BlockDeviceMappings: [{ Ebs: { VolumeType: 'gp3', Iops: 6_000, Throughput: 125 } }] },
  ],
])('a manually changed %s is kept', (_what, instance, more, request) => {
  expect(requestAfter(instance, more)).toMatchObject(request);
});

test('a new value from the template or the operator overrides a manual change', () => {
  const next = { ...template, InstanceType: 't3.large' as const, Monitoring: { Enabled: true } };
  expect(requestAfter({ InstanceType: 't3.medium' }, { credits: 'standard' }, next)).toEqual({});
  // Without the old template version, a manual change of the type cannot be detected.
  const unknown = requestAfter({ InstanceType: 't3.small' }, { template: undefined }, next);
  expect(unknown).not.toHaveProperty('InstanceType');
});

test('tags of AWS and Moult are not carried over', () => {
  const Tags = [
    { Key: 'Backup', Value: 'daily' },
    { Key: 'aws:ec2launchtemplate:id', Value: 'lt-1' },
    // Safety rule: the tag `moult:initialise` permits formatting, so copying it to the replacement instance could erase the node's data.
    { Key: 'moult:initialise', Value: 'vol-data' },
  ];
  const interfaceTags = [{ Key: 'Cost', Value: '42' }];
  expect(
    keptSettings(settingsOf({ Tags }, { interfaceTags, volumes: [{ ...root, Tags }] }), template).tags,
  ).toEqual({
    instance: { Backup: 'daily' },
    volume: { Backup: 'daily' },
    networkInterface: { Cost: '42' },
  });
});

const keptIfAllowed = 'kept if these credentials may use it, otherwise none';

test('settings that a launch cannot keep are reported with old and new values', () => {
  const [primary] = launched.NetworkInterfaces ?? [];
  const changed: Instance = {
    IamInstanceProfile: { Arn: 'arn:aws:iam::123456789012:instance-profile/theirs' },
    CapacityReservationSpecification: { CapacityReservationTarget: { CapacityReservationId: 'cr-1' } },
    SecurityGroups: [{ GroupId: 'sg-own' }, { GroupId: 'sg-theirs' }],
    MetadataOptions: { HttpEndpoint: 'disabled' },
    MaintenanceOptions: { AutoRecovery: 'default', RebootMigration: 'disabled' },
    Licenses: [{ LicenseConfigurationArn: 'arn:lic' }],
    Tags: [{ Key: 'Patch Group', Value: 'a' }],
    BlockDeviceMappings: [
      ...(launched.BlockDeviceMappings ?? []),
      { DeviceName: '/dev/sdf', Ebs: { VolumeId: 'vol-data' } },
      { DeviceName: '/dev/sdg', Ebs: { VolumeId: 'vol-theirs' } },
    ],
    NetworkInterfaces: [
      {
        ...primary,
        Association: { PublicIp: '203.0.113.9', IpOwnerId: '123456789012' },
        PrivateIpAddresses: [
          ...(primary?.PrivateIpAddresses ?? []),
          { Primary: false, PrivateIpAddress: '10.0.0.77' },
        ],
      },
      { Attachment: { DeviceIndex: 1 }, NetworkInterfaceId: 'eni-theirs' },
    ],
  };
  const lost = lostSettings(settingsOf(changed), node).map((one) => [one.what, one.before, one.after]);
  expect(lost).toEqual([
    ['the Elastic IP address', '203.0.113.9', 'none'],
    ['the additional private address', '10.0.0.77', 'none'],
    ['the additional network interface', 'eni-theirs', 'none'],
    ['the additional volume', 'vol-theirs at /dev/sdg', 'detached'],
    ['the licence', 'arn:lic', keptIfAllowed],
    ['the added security group', 'sg-theirs', keptIfAllowed],
    ['the instance profile', 'theirs', 'prod-consul'],
    ['the capacity reservation', 'cr-1', 'any that fits'],
    ['migration at a reboot', 'disabled', 'default'],
    ['the metadata service', 'disabled', 'enabled'],
    ['the tag', 'Patch Group', 'none'],
  ]);
});

test('a second volume that came with the image is replaced with it, and not lost', () => {
  const second = { DeviceName: '/dev/sdb', Ebs: { VolumeId: 'vol-image' } };
  const BlockDeviceMappings = [...(launched.BlockDeviceMappings ?? []), second];
  const made = { VolumeId: 'vol-image', Tags: [{ Key: 'moult:token', Value: 't' }] };
  expect(lostSettings(settingsOf({ BlockDeviceMappings }, { volumes: [root, made] }), node)).toEqual([]);
});

test('an explicitly requested type wins, and is reported if the instance has another', () => {
  const old = settingsOf({ InstanceType: 't3.medium' }, { credits: 'standard' });
  const { request } = keptSettings(old, template, { instanceType: 't3.small' });
  expect(request).toEqual({ InstanceType: 't3.small' });
  expect(lostSettings(old, node, 't3.small')).toMatchObject([{ before: 't3.medium', after: 't3.small' }]);
  expect(lostSettings(old, node, 't3.medium')).toEqual([]);
});

test('if the template cannot be read, nothing is requested that could contradict it', () => {
  const Tags = [{ Key: 'Backup', Value: 'daily' }];
  const old = settingsOf({ Tags, InstanceType: 't3.medium' }, { template: undefined });
  const { request, uses, tags } = keptSettings(old, undefined);
  expect({ ...request, ...uses }).toEqual({});
  expect(tags.instance).toEqual({ Backup: 'daily' });
});

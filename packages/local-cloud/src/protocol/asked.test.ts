import { expect, test } from 'vitest';
import { paperCloud } from '../testing/paper-cloud.js';
import { ApiError } from './error.js';
import { normalizeParams, withoutEmptyStrings } from './asked.js';
import { flatten, parseQuery } from './query.js';

const asked = (action: string, query: string) => flatten(normalizeParams(action, parseQuery(query)));

test('an empty string counts as absent, and so does a structure with only empty strings', () => {
  const query = 'SubnetId=&IamInstanceProfile.Name=&Placement.AvailabilityZone=&ImageId=ami-01234567';
  expect(flatten(withoutEmptyStrings(parseQuery(query)))).toEqual({ ImageId: 'ami-01234567' });
});

test('an empty tag, attribute or member of a list is data', () => {
  const query = { 'Tag.1.Key': 'k', 'Tag.1.Value': '', 'UserData.Value': '', 'InstanceId.1': '', DryRun: '' };
  expect(flatten(withoutEmptyStrings(parseQuery(new URLSearchParams(query).toString())))).toEqual(query);
});

// These are the parameters that Debian's Packer 1.6.6 sends for a template without a subnet or instance profile.
test('a machine is launched by a request whose optional texts are empty', async () => {
  const cloud = await paperCloud();
  const empty = [
    'SubnetId',
    'IamInstanceProfile.Name',
    'KeyName',
    'PrivateIpAddress',
    'UserData',
    'ClientToken',
  ];
  expect(await cloud.launch(empty.map((name) => `${name}=`).join('&'))).toMatch(/^i-/);
});

test('an empty request parameter does not override the launch template', async () => {
  const template = { launchTemplateVersionSet: { item: [{ launchTemplateData: { keyName: 'operator' } }] } };
  const DescribeKeyPairs = () => ({
    keySet: { item: [{ keyName: 'operator', publicKey: 'ssh-ed25519 AAAA' }] },
  });
  const cloud = await paperCloud({}, { DescribeLaunchTemplateVersions: () => template, DescribeKeyPairs });
  const id = await cloud.launch(
    'LaunchTemplate.LaunchTemplateName=node&LaunchTemplate.LaunchTemplateId=&KeyName=',
  );
  expect(cloud.context.store.instances.get(id)?.key?.name).toBe('operator');
});

test.each([
  'NetworkInterface.1.Ipv6AddressCount=0',
  'NetworkInterface.1.InterfaceType=interface',
  'NetworkInterface.1.EnaSrdSpecification.EnaSrdEnabled=false',
  'Ipv6AddressCount=0',
  'Placement.PartitionNumber=0',
  'Placement.GroupName=',
  'HibernationOptions.Configured=false',
  'EnclaveOptions.Enabled=False',
  'MaintenanceOptions.AutoRecovery=default',
  'CapacityReservationSpecification.CapacityReservationPreference=open',
])('%s asks for nothing', (query) => {
  expect(asked('RunInstances', query)).toEqual({});
});

test.each([
  ['RunInstances', 'NetworkInterface.1.Ipv6AddressCount=1'],
  ['RunInstances', 'NetworkInterface.2.Ipv6Addresses.1.Ipv6Address=::1'],
  ['RunInstances', 'BlockDeviceMapping.1.Ebs.VolumeInitializationRate=100'],
  ['RunInstances', 'HibernationOptions.Configured=true'],
  ['RunInstances', 'MaintenanceOptions.AutoRecovery=disabled'],
  ['ModifyNetworkInterfaceAttribute', 'AssociatePublicIpAddress=false'],
  ['CreateVolume', 'MultiAttachEnabled=true'],
])('%s refuses the unsupported EC2 parameter %s', (action, query) => {
  const [name] = query.split('=');
  expect(() => asked(action, query)).toThrow(
    new ApiError(
      'UnsupportedOperation',
      `The local cloud does not support the parameter ${name} of ${action}.`,
    ),
  );
});

test('a parameter that EC2 does not have either is left for the action to refuse', async () => {
  const cloud = await paperCloud();
  expect(asked('RunInstances', 'HibernationOptions.Colour=0')).toEqual({ 'HibernationOptions.Colour': '0' });
  const query = 'ImageId=ami-01234567&MinCount=1&MaxCount=1&NetworkInterface.1.Colour=0';
  expect(await cloud.refusal('RunInstances', query)).toBe('UnknownParameter');
});

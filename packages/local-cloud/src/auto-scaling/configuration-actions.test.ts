import { expect, test } from 'vitest';
import { baseImageId } from '../base-image.js';
import { flatten } from '../protocol/query.js';
import { cloudWithGroup, named, template } from '../testing/paper-group.js';
import { toLaunchParams } from './configuration-request.js';

const blue = 'LaunchConfigurationName=blue';
const small = `ImageId=${baseImageId}&InstanceType=t3.small`;

test('a group launches from its launch configuration, whose name disappears from the instance when it is deleted', async () => {
  const { scaling, later, store } = await cloudWithGroup();
  await scaling('CreateLaunchConfiguration', `${blue}&ImageId=${baseImageId}&InstanceType=t3.large`);
  await scaling('UpdateAutoScalingGroup', `${named}&${blue}&DesiredCapacity=3`);
  const [, , third = ''] = await later();
  expect(store.instances.get(third)?.instanceType).toBe('t3.large');
  expect(store.tags.get(third)).toEqual({ 'aws:autoscaling:groupName': 'kv' });
  await expect(scaling('DeleteLaunchConfiguration', blue)).rejects.toMatchObject({ code: 'ResourceInUse' });
  await scaling('UpdateAutoScalingGroup', `${named}&${template}`);
  expect(await scaling('DescribeAutoScalingGroups', '')).toContain('<LaunchConfigurationName>blue<');
  await scaling('DeleteLaunchConfiguration', blue);
  expect(await scaling('DescribeAutoScalingGroups', '')).not.toContain('blue');
});

test('a launch configuration becomes the parameters of RunInstances', () => {
  const params = toLaunchParams({
    LaunchConfigurationName: 'blue',
    ImageId: 'ami-1',
    InstanceType: 't3.small',
    SecurityGroups: ['sg-1'],
    AssociatePublicIpAddress: false,
    IamInstanceProfile: 'node',
    BlockDeviceMappings: [
      { DeviceName: '/dev/xvda', Ebs: { VolumeSize: 10 } },
      { DeviceName: '/dev/sdf', NoDevice: true },
    ],
  });
  expect(flatten(params)).toEqual({
    ImageId: 'ami-1',
    InstanceType: 't3.small',
    'NetworkInterface.1.DeviceIndex': '0',
    'NetworkInterface.1.AssociatePublicIpAddress': 'false',
    'NetworkInterface.1.SecurityGroupId.1': 'sg-1',
    'IamInstanceProfile.Name': 'node',
    'BlockDeviceMapping.1.DeviceName': '/dev/xvda',
    'BlockDeviceMapping.1.Ebs.VolumeSize': '10',
    'BlockDeviceMapping.2.DeviceName': '/dev/sdf',
    'BlockDeviceMapping.2.NoDevice': '',
  });
});

const green = 'LaunchConfigurationName=green';

test.each([
  ['CreateLaunchConfiguration', `${blue}&${small}`, 'already exists'],
  ['CreateLaunchConfiguration', `${green}&ImageId=ami-00000000&InstanceType=t3.small`, 'AMI ami-00000000'],
  ['CreateLaunchConfiguration', `${green}&ImageId=${baseImageId}&InstanceType=huge`, 'instance type'],
  ['CreateLaunchConfiguration', `${green}&${small}&KeyName=lost`, 'key pair'],
  ['CreateLaunchConfiguration', `${green}&${small}&IamInstanceProfile=lost`, 'Invalid IamInstanceProfile'],
  ['CreateLaunchConfiguration', `${green}&${small}&SpotPrice=1`, 'does not support'],
  ['DeleteLaunchConfiguration', green, 'not found'],
  ['UpdateAutoScalingGroup', `${named}&${green}`, 'not found'],
  ['UpdateAutoScalingGroup', `${named}&${blue}&${template}`, 'cannot both be given'],
])('%s with %s is refused: %s', async (action, params, message) => {
  const { scaling } = await cloudWithGroup();
  await scaling('CreateLaunchConfiguration', `${blue}&${small}`);
  await expect(scaling(action, params)).rejects.toThrow(message);
});

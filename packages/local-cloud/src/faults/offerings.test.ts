import { expect, test } from 'vitest';
import { paperCloud } from '../testing/paper-cloud.js';

const offeringsOf = (type: string) =>
  `LocationType=availability-zone&Filter.1.Name=instance-type&Filter.1.Value.1=${type}`;

test('a zone that lacks a type does not offer it, and refuses to launch it', async () => {
  const cloud = await paperCloud();
  cloud.context.faults.add({ kind: 'not-offered', zone: 'us-east-1a', instanceType: 't3.*' });
  const locations = async (type: string) => {
    const { instanceTypeOfferingSet } = await cloud.call('DescribeInstanceTypeOfferings', offeringsOf(type));
    return (instanceTypeOfferingSet as unknown as { item: { location: string }[] }).item.map(
      (one) => one.location,
    );
  };
  expect(await locations('t3.small')).toEqual(['us-east-1b']);
  expect(await locations('m5.large')).toEqual(['us-east-1a', 'us-east-1b']);
  await expect(cloud.launch('SubnetId=subnet-00000001')).rejects.toMatchObject({
    code: 'Unsupported',
    status: 400,
    message:
      'Your requested instance type (t3.medium) is not supported in your requested Availability Zone (us-east-1a). ' +
      'Please retry your request by not specifying an Availability Zone or choosing us-east-1b.',
  });
});

test('a launch that names no zone goes where the type is', async () => {
  const cloud = await paperCloud();
  cloud.context.faults.add({ kind: 'not-offered', zone: 'us-east-1a' });
  // The launch may fail, because the fixture has no subnet in us-east-1b. The test checks only that this zone was looked up.
  await cloud.launch().catch(() => undefined);
  const asked = cloud.asked.find(({ action }) => action === 'DescribeSubnets')?.params;
  expect(Object.values(asked ?? {})).toContain('us-east-1b');
});

test('an image of one architecture starts on no type of another', async () => {
  const cloud = await paperCloud();
  const { instanceTypeSet } = await cloud.call('DescribeInstanceTypes', 'InstanceType.1=t4g.small');
  expect(instanceTypeSet).toMatchObject({
    item: [{ hypervisor: 'nitro', processorInfo: { supportedArchitectures: { item: 'arm64' } } }],
  });
  const [image] = cloud.context.store.images.all();
  const query = `ImageId=${image?.id ?? ''}&InstanceType=t4g.small&MinCount=1&MaxCount=1`;
  expect(await cloud.refusal('RunInstances', query)).toBe('InvalidParameterValue');
});

import { expect, test } from 'vitest';
import { ec2Error, fakeEc2 } from '../testing/fake-ec2.js';
import { removeImage } from './remove-image.js';

test('an image that is not yet visible is removed with its snapshots once it appears', async () => {
  let observationCount = 0;
  const { ec2, calls } = fakeEc2(({ action }) => {
    if (action !== 'DescribeImages') return {};
    observationCount += 1;
    if (observationCount === 1) throw ec2Error('InvalidAMIID.NotFound');
    // Simulate eventual consistency: the second DescribeImages call shows the image without its snapshot.
    const Ebs = observationCount === 2 ? {} : { SnapshotId: 'snap-1' };
    return { Images: [{ ImageId: 'ami-1', BlockDeviceMappings: [{ Ebs }] }] };
  });
  await removeImage(ec2, 'ami-1');
  expect(calls.map(({ action }) => action)).toEqual([
    'DescribeImages',
    'DescribeImages',
    'DescribeImages',
    'DeregisterImage',
    'DeleteSnapshot',
  ]);
});

test('an image that never lists its snapshots is still deregistered, and the next build removes them', async () => {
  const { ec2, calls } = fakeEc2(({ action }) =>
    action === 'DescribeImages' ? { Images: [{ ImageId: 'ami-1', State: 'failed' }] } : {},
  );
  await removeImage(ec2, 'ami-1', 20);
  const actions = new Set(calls.map(({ action }) => action));
  expect([...actions]).toEqual(['DescribeImages', 'DeregisterImage']);
});

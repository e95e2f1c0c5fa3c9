import { expect, test } from 'vitest';
import { tags } from '../build/tags.js';
import { fakeEc2 } from '../testing/fake-ec2.js';
import { changeStatus } from './images.js';
import { findFirstEncryptedWith } from './sharing.js';

const BlockDeviceMappings = [{ Ebs: { SnapshotId: 'snap-1' } }];

test.each([
  [
    'a shared image stops sharing it first',
    { 'moult:shared-with:222222222222': 'true' },
    ['ModifyImageAttribute', 'ModifySnapshotAttribute', 'CreateTags'],
  ],
  ['any other image needs no further permission', {}, ['CreateTags']],
])('revoking %s', async (_, more, expected) => {
  const Tags = tags({ 'moult:status': 'tested', ...more });
  const { ec2, calls } = fakeEc2(() => ({ Images: [{ ImageId: 'ami-1', Tags, BlockDeviceMappings }] }));
  await changeStatus(ec2, 'ami-1', 'revoked');
  expect(calls.map(({ action }) => action).filter((action) => action !== 'DescribeImages')).toEqual(expected);
});

test('an image encrypted with another key is skipped', async () => {
  const keys = ['default', 'wanted'];
  const { ec2 } = fakeEc2(({ action }) =>
    action === 'DescribeImages'
      ? { Images: [{ BlockDeviceMappings }] }
      : { Snapshots: [{ KmsKeyId: keys.shift() }] },
  );
  const images = [{ imageId: 'ami-1' }, { imageId: 'ami-2' }];
  expect(await findFirstEncryptedWith(ec2, images, 'wanted')).toEqual({ imageId: 'ami-2' });
});

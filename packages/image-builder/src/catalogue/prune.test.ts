import { expect, test } from 'vitest';
import type { CatalogueImage } from './images.js';
import { decidePrune, prune } from './prune.js';
import { tags } from '../build/tags.js';
import { ec2Error, fakeEc2 } from '../testing/fake-ec2.js';
import type { ImageStatus } from '../build/status.js';

const image = (imageId: string, status: ImageStatus, day: number, version = 'v1'): CatalogueImage => ({
  imageId,
  status,
  version,
  name: 'consul',
  digest: imageId,
  sources: '',
  state: 'available',
  created: `2030-01-0${day}T00:00:00.000Z`,
});
const removed = (images: CatalogueImage[], inUse: string[] = [], keep = 2): string[] =>
  decidePrune(images, { inUse: new Set(inUse), keep })
    .filter(({ verdict }) => verdict === 'remove')
    .map(({ image: { imageId } }) => imageId);

test('the newest of every version stay, older ones go', () => {
  const images = [1, 2, 3, 4].map((day) => image(`ami-${day}`, 'tested', day));
  expect(removed([...images, image('ami-other', 'tested', 1, 'v2')])).toEqual(['ami-2', 'ami-1']);
});

test('an image used by an instance or launch template is kept for rollback, even if revoked', () => {
  expect(removed([image('ami-1', 'revoked', 1), image('ami-2', 'revoked', 2)], ['ami-1'])).toEqual(['ami-2']);
});

test('the image of a backup stays until the backup expires', () => {
  const images = [{ ...image('ami-1', 'tested', 1), keepUntil: '2030-02-01T00:00:00.000Z' }];
  const verdictOn = (day: string) => decidePrune(images, { inUse: new Set(), keep: 0, now: Date.parse(day) });
  expect(verdictOn('2030-01-31')).toMatchObject([{ verdict: 'keep' }]);
  expect(verdictOn('2030-02-02')).toMatchObject([{ verdict: 'remove' }]);
});

test('promoted images are kept until revoked, and candidates are left to their build', () => {
  expect(removed([image('ami-1', 'released', 1), image('ami-2', 'candidate', 2)], [], 1)).toEqual([]);
});

test('an image whose backup has an unreadable expiry time stays', () => {
  expect(removed([{ ...image('ami-1', 'tested', 1), keepUntil: 'soon' }], [], 0)).toEqual([]);
});

test('a revoked image stays while a pin or a backup needs it, but not because of a doubt', () => {
  const images = [
    image('ami-1', 'revoked', 1),
    image('ami-2', 'revoked', 2),
    { ...image('ami-3', 'revoked', 3), keepUntil: '2030-02-01T00:00:00.000Z' },
  ];
  const standings = new Map([
    ['ami-1', { kind: 'unjudged', because: '' }],
    ['ami-2', { kind: 'needed', because: '' }],
  ] as const);
  const verdicts = decidePrune(images, { inUse: new Set(), keep: 0, standings });
  expect(verdicts.map(({ verdict }) => verdict)).toEqual(['keep', 'keep', 'remove']);
});

test('outside its project, the images of a defined cluster stay unless they are revoked', () => {
  const images = [image('ami-1', 'tested', 1), image('ami-2', 'revoked', 2)];
  const tagged = images.map((one) => ({ ...one, builtFor: ['orders'] }));
  expect(removed(tagged, [], 0)).toEqual(['ami-2']);
});

/** Prunes an account with a revoked image that has these launch permissions, and returns whether the image was deregistered. */
async function isDeregistered(permissions: () => readonly object[]): Promise<boolean> {
  const listed = {
    ImageId: 'ami-1',
    BlockDeviceMappings: [{ Ebs: { SnapshotId: 'snap-1' } }],
    Tags: tags({ 'moult:image': 'consul', 'moult:status': 'revoked' }),
  };
  const { ec2, calls } = fakeEc2(({ action }) =>
    action === 'DescribeImageAttribute' ? { LaunchPermissions: permissions() } : { Images: [listed] },
  );
  await prune(ec2, { keep: 1, dryRun: false });
  return calls.some(({ action }) => action === 'DeregisterImage');
}

test('an image is removed only if EC2 reports that it is not shared', async () => {
  const failing = (name: string) => () => {
    throw ec2Error(name);
  };
  expect(await isDeregistered(() => [])).toBe(true);
  expect(await isDeregistered(() => [{ OrganizationArn: 'arn:organization' }])).toBe(false);
  expect(await isDeregistered(failing('InvalidAMIID.Unavailable'))).toBe(false);
  await expect(isDeregistered(failing('TimeoutError'))).rejects.toThrow('TimeoutError');
});

import { expect, test } from 'vitest';
import { tagKeys, tagRecord, tags } from '../build/tags.js';
import { fakeEc2 } from '../testing/fake-ec2.js';
import { listImages } from './images.js';
import { makeNewest } from './make-newest.js';
import { decidePrune } from './prune.js';

/** A fake account with three images of one version, created on consecutive days. */
function account() {
  const record = { [tagKeys.image]: 'demo', [tagKeys.version]: 'v1', [tagKeys.status]: 'tested' };
  const Images = [1, 2, 3].map((day) => ({
    ImageId: `ami-${day}`,
    CreationDate: `2030-01-0${day}T00:00:00.000Z`,
    Tags: tags(record),
  }));
  return fakeEc2(({ action, input }) => {
    if (action === 'DescribeImages') return { Images };
    const { Resources, Tags } = input as { Resources: string[]; Tags: ReturnType<typeof tags> };
    for (const image of Images) if (Resources.includes(image.ImageId)) image.Tags.push(...Tags);
    return {};
  });
}

const now = new Date('2030-01-09T00:00:00.000Z');

test('a reused image sorts before those built since, and is pruned after them', async () => {
  const { ec2 } = account();
  const among = await listImages(ec2);
  const first = among.find(({ imageId }) => imageId === 'ami-1');
  if (first === undefined) throw new Error('there is none');
  expect(await makeNewest(ec2, first, { among, now })).toBe('made');
  const after = await listImages(ec2);
  expect(after.map(({ imageId }) => imageId)).toEqual(['ami-1', 'ami-3', 'ami-2']);
  const verdicts = decidePrune(after, { inUse: new Set(), keep: 2 });
  expect(verdicts.filter(({ verdict }) => verdict === 'remove').map(({ image }) => image.imageId)).toEqual([
    'ami-2',
  ]);
});

test("the newest image is not retagged, and a local clock behind EC2's does no harm", async () => {
  const { ec2, calls } = account();
  const among = await listImages(ec2);
  const [newest, before] = among;
  if (newest === undefined || before === undefined) throw new Error('there are none');
  expect(await makeNewest(ec2, newest, { among, now })).toBe('was');
  expect(calls.map(({ action }) => action)).toEqual(['DescribeImages']);
  await makeNewest(ec2, before, { among, now: new Date('2029-01-01') });
  const written = calls.at(-1)?.input['Tags'] as Parameters<typeof tagRecord>[0];
  expect(tagRecord(written)).toEqual({ [tagKeys.found]: '2030-01-03T00:00:00.001Z' });
});

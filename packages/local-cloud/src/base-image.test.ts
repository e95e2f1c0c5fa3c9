import { expect, test } from 'vitest';
import {
  baseImageId,
  debianAmis,
  newerBaseImageId,
  olderBaseImageId,
  provideBaseImages,
} from './base-image.js';
import { paperCloud } from './testing/paper-cloud.js';

interface Shown {
  readonly imageId: string;
  readonly creationDate: string;
}

/** Returns the images that `DescribeImages` lists, newest first. */
async function shown(cloud: Awaited<ReturnType<typeof paperCloud>>, query: string): Promise<string[]> {
  const { imagesSet } = await cloud.call('DescribeImages', query);
  const { item } = imagesSet as unknown as { readonly item: readonly Shown[] };
  return item.toSorted((a, b) => b.creationDate.localeCompare(a.creationDate)).map(({ imageId }) => imageId);
}

test('a cloud offers only the plain base images by default', async () => {
  const cloud = await paperCloud();
  expect((await shown(cloud, '')).sort()).toEqual([baseImageId, newerBaseImageId, olderBaseImageId].sort());
});

test('AMI-like base images are owned by Debian and are the newest of their version', async () => {
  const cloud = await paperCloud();
  await provideBaseImages(cloud.context, { offered: 'debian-amis' });
  const named = (name: string) => `Filter.1.Name=name&Filter.1.Value.1=${name}`;
  expect(await shown(cloud, named('debian-12-amd64-*'))).toEqual([debianAmis.debian12.id, baseImageId]);
  expect(await shown(cloud, named('debian-11-amd64-*'))).toEqual([debianAmis.debian11.id, olderBaseImageId]);
  expect((await shown(cloud, 'Owner.1=136693071363')).sort()).toEqual(
    [debianAmis.debian11.id, debianAmis.debian12.id].sort(),
  );
});

import { expect, test } from 'vitest';
import type { BuildEvent } from '../build/events.js';
import { definitionSchema } from '../definition/definition.js';
import { fakeEc2 } from '../testing/fake-ec2.js';
import { findBase } from './find-base.js';

const definition = definitionSchema.parse({
  name: 'demo',
  version: 'v1',
  base: { name: 'debian-11-*', owners: ['136693071363'] },
  tests: [{ script: 'test.sh' }],
});

/** An image created in the given year, which AWS deprecates two years later. */
const image = (year: number) => ({
  ImageId: `ami-${String(year)}`,
  Name: `debian-11-${String(year)}`,
  CreationDate: `${String(year)}-06-01T00:00:00.000Z`,
  DeprecationTime: `${String(year + 2)}-06-01T00:00:00.000Z`,
});

/** Returns the base image selected in 2028 and the reported notes. */
async function found(...images: readonly object[]) {
  const events: BuildEvent[] = [];
  // Like EC2, list other owners' deprecated images only with IncludeDeprecated.
  const { ec2 } = fakeEc2(({ input }) => ({ Images: input['IncludeDeprecated'] === true ? images : [] }));
  const watch = (event: BuildEvent): void => void events.push(event);
  const { imageId } = await findBase(ec2, definition, { watch, now: () => new Date('2028-12-01') });
  return { imageId, said: events.flatMap((event) => (event.kind === 'note' ? [event.text] : [])) };
}

test('the newest base image is selected', async () => {
  expect(await found(image(2026), image(2028), image(2027))).toEqual({ imageId: 'ami-2028', said: [] });
});

test('a base that does not exist is refused with its field', async () => {
  await expect(found()).rejects.toMatchObject({
    kind: 'base',
    message: 'image.ts of demo v1: base.name: no available image of 136693071363 is called "debian-11-*".',
  });
});

test('a deprecated base image is used with a warning', async () => {
  expect(await found(image(2023), image(2024))).toEqual({
    imageId: 'ami-2024',
    said: [
      'the base debian-11-2024 is deprecated since 2026-06-01; switch to a newer one, because its owner may remove it',
    ],
  });
});

test('a current base image is preferred to a newer deprecated one', async () => {
  const withdrawn = { ...image(2028), DeprecationTime: '2028-07-01T00:00:00.000Z' };
  expect(await found(withdrawn, image(2027))).toEqual({ imageId: 'ami-2027', said: [] });
});

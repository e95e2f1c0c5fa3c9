import { expect, test } from 'vitest';
import { tagSet } from '../testing/answers.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { findImage } from './find-image.js';

const image = (id: string, day: number, status: string): string =>
  `<item><imageId>${id}</imageId><creationDate>2026-01-0${day}T00:00:00.000Z</creationDate>${tagSet({ 'moult:status': status })}</item>`;
const find = (...images: string[]) => {
  const scripted = scriptedEc2({ DescribeImages: [`<imagesSet>${images.join('')}</imagesSet>`] });
  return { ...scripted, found: findImage(scripted.ec2, { name: 'consul', version: '2' }) };
};

test('the newest tested or promoted image of the account is found by its tags', async () => {
  const { found, calls } = find(
    image('ami-1', 1, 'released'),
    image('ami-3', 3, 'candidate'),
    image('ami-2', 2, 'tested'),
  );
  expect(await found).toEqual({
    kind: 'found',
    image: { id: 'ami-2', name: 'consul', version: '2', status: 'tested' },
    versions: {},
  });
  const values = [...(calls[0]?.values() ?? [])];
  expect(values).toEqual(
    expect.arrayContaining(['self', 'tag:moult:image', 'consul', 'tag:moult:version', '2']),
  );
});

test('an image that a build has reused counts as new from then on', async () => {
  const tags = tagSet({ 'moult:status': 'tested', 'moult:found': '2026-01-08T00:00:00.000Z' });
  const again = `<item><imageId>ami-1</imageId><creationDate>2026-01-01T00:00:00.000Z</creationDate>${tags}</item>`;
  expect(await find(image('ami-2', 2, 'tested'), again).found).toMatchObject({ image: { id: 'ami-1' } });
});

// Safety rule: a revoked image must not be used, even if it is the only one.
test('revoked and untested images are reported and not used', async () => {
  const { found } = find(image('ami-1', 1, 'revoked'), image('ami-2', 2, 'candidate'));
  expect(await found).toEqual({
    kind: 'none',
    because: 'There is no tested image consul 2: ami-2 is candidate, ami-1 is revoked.',
  });
});

test('the absence of any image is reported', async () => {
  expect(await find().found).toEqual({ kind: 'none', because: 'There is no tested image consul 2.' });
});

test('source versions are read from the image’s tag, and an explicit id restricts the query', async () => {
  const tags = tagSet({
    'moult:status': 'tested',
    'moult:sources': 'consul=debian:1.8.7:abc,tini=url:0.19:def',
  });
  const scripted = scriptedEc2({
    DescribeImages: [
      `<imagesSet><item><imageId>ami-7</imageId><creationDate>2026-01-01T00:00:00.000Z</creationDate>${tags}</item></imagesSet>`,
    ],
  });
  const found = await findImage(scripted.ec2, { name: 'consul', version: '2' }, 'ami-7');
  expect(found).toMatchObject({ versions: { consul: '1.8.7', tini: '0.19' } });
  expect([...(scripted.calls[0]?.values() ?? [])]).toEqual(expect.arrayContaining(['image-id', 'ami-7']));
});

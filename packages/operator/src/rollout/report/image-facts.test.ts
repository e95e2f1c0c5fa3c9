import type { DescribeImagesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { tagList } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { describeImageFacts, sourceFacts } from './image-facts.js';

const sha = 'a'.repeat(64);

test("an image's tag yields the name, version, digest and kind of every source", () => {
  expect(sourceFacts(`consul=debian:1.8.7+dfsg1-2:${sha},etcd=url:3.5.16:${sha}`)).toEqual([
    { name: 'consul', version: '1.8.7+dfsg1-2', sha256: sha, from: 'debian' },
    { name: 'etcd', version: '3.5.16', sha256: sha, from: 'url' },
  ]);
});

test('a source that the tag’s length has cut off is left out, never shown with half a digest', () => {
  expect(sourceFacts(`consul=debian:1.8.7:${sha},etcd=url:3.5.16:abc`)).toHaveLength(1);
  expect(sourceFacts('')).toEqual([]);
});

test('sources with a short checksum or none are shown', () => {
  expect(sourceFacts('postgres=url:18.7:0123456789ab,pgvector=conda:0.8.1')).toEqual([
    { name: 'postgres', version: '18.7', sha256: '0123456789ab', from: 'url' },
    { name: 'pgvector', version: '0.8.1', sha256: '', from: 'conda' },
  ]);
});

test.each([
  ['debian-13', [{ Name: 'debian-13' }]],
  ['ami-base', []],
])('the base image is shown as %s if EC2 lists %j', async (base, found) => {
  const Tags = tagList({ 'moult:status': 'tested', 'moult:base': 'ami-base' });
  const send = ({ input }: DescribeImagesCommand) =>
    Promise.resolve({ Images: input.Filters?.[0]?.Values?.[0] === 'ami-base' ? found : [{ Tags }] });
  expect(await describeImageFacts({ send } as unknown as EC2Client, 'ami-own')).toMatchObject({ base });
});

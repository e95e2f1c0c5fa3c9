import { CreateTagsCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { tagKeys, tags } from '../build/tags.js';
import { type CatalogueImage, countsFrom } from './images.js';

/**
 * Marks an image as the newest of its name and version, so that upgrades select it. This is needed when a build reuses an image after
 * others were built, for example with another service version. Does nothing if it is already the newest.
 */
export async function makeNewest(
  ec2: EC2Client,
  image: CatalogueImage,
  { among, now }: { readonly among: readonly CatalogueImage[]; readonly now: Date },
): Promise<'made' | 'was'> {
  const others = among.filter(({ imageId }) => imageId !== image.imageId).map(countsFrom);
  const last = others.sort().at(-1) ?? '';
  if (countsFrom(image) > last) return 'was';
  // Use a time after that of every other image, because theirs come from EC2's clock, which may be ahead of the local one.
  const found = new Date(Math.max(now.getTime(), Date.parse(last) + 1)).toISOString();
  await ec2.send(
    new CreateTagsCommand({ Resources: [image.imageId], Tags: tags({ [tagKeys.found]: found }) }),
  );
  return 'made';
}

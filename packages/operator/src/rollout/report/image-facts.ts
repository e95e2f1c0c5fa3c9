import { DescribeImagesCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { listImages } from '@moult/image-builder/internal';
import type { ImageFacts, SourceFacts } from '@moult/report/internal';

/** Reads an image's facts from its tags; null if the id is not that of a Moult image. Rejects with EC2's error. */
export async function describeImageFacts(ec2: EC2Client, imageId: string): Promise<ImageFacts | null> {
  const [image] = await listImages(ec2, { imageId });
  if (image === undefined) return null;
  const { name, version, digest, sources, base } = image;
  return {
    id: imageId,
    name,
    version,
    base: base === undefined ? null : await readImageName(ec2, base),
    digest: digest === '' ? null : digest,
    sources: sourceFacts(sources),
  };
}

/**
 * Names an image's operating system, such as `Debian 13`. EC2 does not record it, so it comes from the name of the original base
 * image; an unfamiliar name is returned whole. Null if the image cannot be read, which must not fail a plan.
 */
export async function readSystem(ec2: EC2Client, imageId: string): Promise<string | null> {
  try {
    const name = await readImageName(ec2, await findOriginalBase(ec2, imageId));
    return /^ami-\w+$/.test(name) ? null : name.replace(/^debian-(\d+)\b.*/, 'Debian $1');
  } catch {
    return null;
  }
}

/** The most base images that are followed. Each costs a call, and edited tags could form a cycle. */
const maxBases = 10;

/** Follows an image's bases to the first that Moult did not build, which may be the image itself. */
async function findOriginalBase(ec2: EC2Client, id: string): Promise<string> {
  let imageId = id;
  for (let depth = 0; depth < maxBases; depth += 1) {
    const [image] = await listImages(ec2, { imageId });
    if (image?.base === undefined) break;
    imageId = image.base;
  }
  return imageId;
}

/** The name of an image, or its id if it has been deregistered. */
async function readImageName(ec2: EC2Client, id: string): Promise<string> {
  const Filters = [{ Name: 'image-id', Values: [id] }];
  const { Images = [] } = await ec2.send(new DescribeImagesCommand({ Filters, IncludeDeprecated: true }));
  return Images[0]?.Name ?? id;
}

/** Parses the image builder's tag, `consul=debian:1.8.7:SHA256,…`. A long list has short checksums or none. Skips malformed entries. Pure. */
export function sourceFacts(text: string): readonly SourceFacts[] {
  return text.split(',').flatMap((one) => {
    const [, name, from, version, sha256 = ''] =
      /^([^=]+)=([^:]+):((?:\d+:)??[^:]+)(?::([0-9a-f]{64}|[0-9a-f]{12}))?$/.exec(one) ?? [];
    return name === undefined || from === undefined || version === undefined
      ? []
      : [{ name, version, sha256, from }];
  });
}

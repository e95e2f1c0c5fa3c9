import { paginateDescribeImages, type EC2Client } from '@aws-sdk/client-ec2';
import type { Image } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { tagKeys, tagOf } from './tags.js';

const imageSchema = z.object({
  ImageId: z.string(),
  RootDeviceName: z.string().optional(),
  CreationDate: z.string(),
  Architecture: z.string().optional(),
  Tags: z.array(z.object({ Key: z.string(), Value: z.string().default('') })).default([]),
});

const statusSchema = z.enum(['candidate', 'tested', 'released', 'revoked']);

/** The image that was found, or why there is none to roll out. */
export type ImageFound =
  | {
      readonly kind: 'found';
      readonly image: Image;
      /** The versions of the software that the image was built from, by source name. */
      readonly versions: Readonly<Record<string, string>>;
      /** `x86_64` or `arm64`; omitted if EC2 does not report it. */
      readonly architecture?: string;
      /** For example `/dev/xvda`; omitted if EC2 does not report it. */
      readonly rootDevice?: string;
      /** Set if the image routes its service address to every CIDR block of the VPC. */
      readonly routesAllBlocks?: true;
      /** Set if the image converts a standby's data together with the primary's. */
      readonly convertsStandby?: true;
      /** Set if the image has the tag `moult:writes=synced`. */
      readonly syncsWrites?: true;
    }
  | { readonly kind: 'none'; readonly because: string };

/**
 * Finds the account's newest available image with this name and version whose status is `tested` or `released`. An image that a build has
 * reused is ranked by the time of that reuse. `id` restricts the search to one image. Rejects with EC2's error.
 */
export async function findImage(
  ec2: EC2Client,
  wanted: { readonly name: string; readonly version: string },
  id?: string,
): Promise<ImageFound> {
  const { name, version } = wanted;
  const Filters = [
    ...(id === undefined ? [] : [{ Name: 'image-id', Values: [id] }]),
    { Name: `tag:${tagKeys.image}`, Values: [name] },
    { Name: `tag:${tagKeys.version}`, Values: [version] },
    { Name: 'state', Values: ['available'] },
  ];
  const all: Listed[] = [];
  const pages = paginateDescribeImages({ client: ec2 }, { Owners: ['self'], Filters });
  for await (const { Images = [] } of pages) all.push(...Images.flatMap((raw) => listed(raw, wanted)));
  all.sort((one, other) => other.since.localeCompare(one.since));
  const images = all.map(({ found }) => found);
  const fit = images.find(({ image }) => image.status === 'tested' || image.status === 'released');
  if (fit !== undefined) return { kind: 'found', ...fit };
  const seen = images.map(({ image }) => `${image.id} is ${image.status}`).join(', ');
  const which = id === undefined ? '' : ` with the id ${id}`;
  const because = `There is no tested image ${name} ${version}${which}${seen === '' ? '' : `: ${seen}`}.`;
  return { kind: 'none', because };
}

/** A Moult image, and the time by which it is ranked (ISO 8601). */
interface Listed {
  readonly found: FoundImage;
  readonly since: string;
}

/** Parses an image; empty if it has no known status. */
function listed(raw: unknown, { name, version }: Pick<Image, 'name' | 'version'>): readonly Listed[] {
  const { ImageId, RootDeviceName, CreationDate: created, Architecture, Tags } = imageSchema.parse(raw);
  const status = statusSchema.safeParse(tagOf(Tags, tagKeys.status));
  if (!status.success) return [];
  const found: FoundImage = {
    image: { id: ImageId, name, version, status: status.data },
    versions: sourceVersions(tagOf(Tags, tagKeys.sources) ?? ''),
    ...(Architecture === undefined ? {} : { architecture: Architecture }),
    ...(RootDeviceName === undefined ? {} : { rootDevice: RootDeviceName }),
    ...(tagOf(Tags, tagKeys.vpcBlocks) === 'all' ? { routesAllBlocks: true } : {}),
    ...(tagOf(Tags, tagKeys.conversion) === 'with-standby' ? { convertsStandby: true } : {}),
    ...(tagOf(Tags, tagKeys.writes) === 'synced' && { syncsWrites: true }),
  };
  return [{ found, since: tagOf(Tags, tagKeys.found) ?? created }];
}

type FoundImage = Omit<Extract<ImageFound, { readonly kind: 'found' }>, 'kind'>;

/** Reads `consul=debian:1.8.7:SHA256,…`, the tag that the image builder writes. */
function sourceVersions(text: string): Record<string, string> {
  return Object.fromEntries(
    text.split(',').flatMap((one) => {
      const [, name, version] = /^([a-z][a-z0-9-]*)=[a-z]+:([^:]+)/.exec(one) ?? [];
      return name === undefined || version === undefined ? [] : [[name, version]];
    }),
  );
}

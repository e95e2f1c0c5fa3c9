import { CreateTagsCommand, DescribeImagesCommand, type EC2Client, type Image } from '@aws-sdk/client-ec2';
import { tagKeys as clusterTagKeys, withAllPages } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import { tagKeys, tagRecord, tags } from '../build/tags.js';
import { mayBecome, parseStatus, type ImageStatus } from '../build/status.js';
import { stopSharing } from './sharing.js';

/** An image built by Moult, as described by its tags. */
export interface CatalogueImage {
  readonly imageId: string;
  readonly name: string;
  readonly version: string;
  readonly status: ImageStatus;
  readonly digest: string;
  /** The creation time (ISO 8601). */
  readonly created: string;
  /** When a build last reused the image and marked it as the newest (ISO 8601). Omitted if that never happened. */
  readonly found?: string;
  /** When the last backup of a cluster that ran this image expires (ISO 8601). */
  readonly keepUntil?: string;
  /** The id of the original, if this image is a copy of a pinned one. */
  readonly copyOf?: string;
  /** The names of the defined clusters that it was built or copied for. Omitted if there are none. */
  readonly builtFor?: readonly string[];
  /** The value of the sources tag, for example `consul=debian:1.8.7:…`. */
  readonly sources: string;
  /** The id of the base image. */
  readonly base?: string | undefined;
  readonly state: string;
}

/** A filter for images. An image must match every field that is set. */
export interface ImageQuery {
  readonly name?: string | undefined;
  readonly version?: string | undefined;
  readonly status?: ImageStatus | undefined;
  readonly digest?: string | undefined;
  readonly imageId?: string | undefined;
}

/** The time (ISO 8601) by which images are ordered when an upgrade selects the newest of a name and version. */
export function countsFrom({ created, found }: Pick<CatalogueImage, 'created' | 'found'>): string {
  return found ?? created;
}

/** Lists the images that Moult has built in this account and region, newest first. */
export async function listImages(ec2: EC2Client, query: ImageQuery = {}): Promise<CatalogueImage[]> {
  const asked = [
    ['tag-key', tagKeys.image],
    [`tag:${tagKeys.image}`, query.name],
    [`tag:${tagKeys.version}`, query.version],
    [`tag:${tagKeys.status}`, query.status],
    [`tag:${tagKeys.digest}`, query.digest],
    ['image-id', query.imageId],
  ] as const;
  const Filters = asked.flatMap(([Name, value]) => (value === undefined ? [] : [{ Name, Values: [value] }]));
  const { Images = [] } = await ec2.send(
    withAllPages(new DescribeImagesCommand({ Owners: ['self'], Filters })),
  );
  return Images.flatMap((image) => fromImage(image) ?? []).sort((one, other) =>
    countsFrom(other).localeCompare(countsFrom(one)),
  );
}

function fromImage(image: Image): CatalogueImage | undefined {
  const record = tagRecord(image.Tags);
  const status = parseStatus(record[tagKeys.status]);
  if (status === undefined) return undefined;
  const found = record[tagKeys.found];
  const keepUntil = record[clusterTagKeys.keepUntil];
  return {
    imageId: image.ImageId ?? '',
    name: record[tagKeys.image] ?? '',
    version: record[tagKeys.version] ?? '',
    status,
    digest: record[tagKeys.digest] ?? '',
    created: image.CreationDate ?? '',
    ...(found === undefined ? {} : { found }),
    ...(keepUntil === undefined ? {} : { keepUntil }),
    ...readOrigin(record),
    sources: record[tagKeys.sources] ?? '',
    base: record[tagKeys.base],
    state: image.State ?? '',
  };
}

function readOrigin(record: Readonly<Record<string, string>>): Pick<CatalogueImage, 'builtFor' | 'copyOf'> {
  const copyOf = record[clusterTagKeys.copyOf];
  const builtFor = Object.keys(record)
    .filter((key) => key.startsWith(tagKeys.builtFor))
    .map((key) => key.slice(tagKeys.builtFor.length));
  return { ...(copyOf !== undefined && { copyOf }), ...(builtFor.length > 0 && { builtFor }) };
}

/** Promotes a tested image to `released`, or revokes any image. Throws `BuildRefused` for any other change. */
export async function changeStatus(
  ec2: EC2Client,
  imageId: string,
  to: ImageStatus,
): Promise<CatalogueImage> {
  const [image] = await listImages(ec2, { imageId });
  if (image === undefined)
    throw new BuildRefused('catalogue', `Image ${imageId} does not exist or was not built by Moult.`);
  if (!mayBecome(image.status, to)) {
    throw new BuildRefused(
      'catalogue',
      `Cannot change the status of ${imageId} from ${image.status} to ${to}.`,
    );
  }
  // Safety rule: other accounts cannot see the status tag, so revoking also stops sharing. Do that first, so that a failure can be retried.
  if (to === 'revoked') await stopSharing(ec2, imageId);
  await ec2.send(new CreateTagsCommand({ Resources: [imageId], Tags: tags({ [tagKeys.status]: to }) }));
  return { ...image, status: to };
}

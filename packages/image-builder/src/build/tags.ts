import type { Tag } from '@aws-sdk/client-ec2';
import { type Owner, ownerText } from '@moult/aws/internal';

/** Tag keys of images and temporary build resources. They contain no slash, which EC2 forbids for tags in instance metadata. */
export const tagKeys = {
  image: 'moult:image',
  version: 'moult:version',
  digest: 'moult:digest',
  status: 'moult:status',
  sources: 'moult:sources',
  base: 'moult:base',
  /**
   * Has the value `all` if the image's scripts route a node's service address to every CIDR block of the VPC. Older images route only the
   * primary block.
   */
  vpcBlocks: 'moult:vpc-blocks',
  /** Has the value `with-standby` if the image's scripts convert a standby's data together with the primary's. */
  conversion: 'moult:conversion',
  /** Has the value `synced` if the image makes its service sync a write before it acknowledges it, which older images did not. */
  writes: 'moult:writes',
  /**
   * The time (ISO 8601) at which a build reused this image although newer ones had the same name and version. Upgrades use it instead of
   * the creation date to find the newest image.
   */
  found: 'moult:found',
  /** A tag key prefix, followed by an account id. An image has one such tag for each account that it is shared with. */
  sharedWith: 'moult:shared-with:',
  /** A tag key prefix, followed by a cluster's name. An image has one such tag for each defined cluster that it was built or copied for. */
  builtFor: 'moult:built-for:',
  /** Set on every temporary resource, and on an image until it is published. */
  build: 'moult:build',
  buildOwner: 'moult:build-owner',
  /** The time (ISO 8601) after which the build counts as dead if its process cannot be checked. */
  buildExpires: 'moult:build-expires',
} as const;

/**
 * The tags that identify a resource as part of one build. They are set in the call that creates the resource, because a build may be killed
 * before the response arrives and could then not record the resource's id.
 */
export interface BuildMark {
  /** The image's name and version, for example `consul-v1`. */
  readonly build: string;
  readonly owner: Owner;
  readonly expires: Date;
  /** The user's own tags. */
  readonly tags?: Readonly<Record<string, string>> | undefined;
}

export function markTags(mark: BuildMark): Tag[] {
  return tags({
    ...mark.tags,
    Name: `moult-build-${mark.build}`,
    [tagKeys.build]: mark.build,
    [tagKeys.buildOwner]: ownerText(mark.owner),
    [tagKeys.buildExpires]: mark.expires.toISOString(),
  });
}

/** The tags for the features of an image with these files. */
export function buildFeatureTags(paths: readonly string[]): Readonly<Record<string, string>> {
  return {
    ...(paths.includes('/usr/lib/moult/link-data') && { [tagKeys.conversion]: 'with-standby' }),
    ...(paths.includes('/usr/lib/moult/synced-writes.json') && { [tagKeys.writes]: 'synced' }),
  };
}

/** Converts a record to an EC2 tag list. */
export function tags(record: Readonly<Record<string, string>>): Tag[] {
  return Object.entries(record).map(([Key, Value]) => ({ Key, Value }));
}

/** Converts an EC2 tag list to a record. */
export function tagRecord(list: readonly Tag[] | undefined): Readonly<Record<string, string>> {
  return Object.fromEntries((list ?? []).map(({ Key = '', Value = '' }) => [Key, Value]));
}

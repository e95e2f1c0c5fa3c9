import type { Tag } from '@aws-sdk/client-ec2';
import { type Owner, ownerText } from '@moult/aws';

/** Tag keys of images and of what a build makes on the way. No slash: EC2 shows only such keys to the instance. */
export const tagKeys = {
  image: 'moult:image',
  version: 'moult:version',
  digest: 'moult:digest',
  status: 'moult:status',
  sources: 'moult:sources',
  base: 'moult:base',
  /** `all` on an image that routes its service address to every CIDR block of the VPC. Older images know only the primary block. */
  vpcBlocks: 'moult:vpc-blocks',
  /** ISO 8601: on an image that a build found unchanged after others of its name and version were built. It counts as new from then on. */
  found: 'moult:found',
  /** The prefix of one key for each account that an image is shared with. */
  sharedWith: 'moult:shared-with:',
  /** On everything temporary, and on an image until it is published. */
  build: 'moult:build',
  buildOwner: 'moult:build-owner',
  /** ISO 8601: after it nobody waits for this build any more, wherever its owner is. */
  buildExpires: 'moult:build-expires',
} as const;

/**
 * What marks a thing as part of one build, set by the very call that makes it: a build may be killed before the answer, so a list
 * of what was made would always be one call behind.
 */
export interface BuildMark {
  /** `consul-v1`. */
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

/** A record as EC2's list of tags. */
export function tags(record: Readonly<Record<string, string>>): Tag[] {
  return Object.entries(record).map(([Key, Value]) => ({ Key, Value }));
}

/** EC2's list of tags as a record. */
export function tagRecord(list: readonly Tag[] | undefined): Readonly<Record<string, string>> {
  return Object.fromEntries((list ?? []).map(({ Key = '', Value = '' }) => [Key, Value]));
}

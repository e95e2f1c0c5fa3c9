import { CreateTagsCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { tagKeys, tagOf, toTags } from './tags.js';
import { describeVolumes } from './volume.js';

/** The release and image of a data volume's last instance. */
export interface VolumeUse {
  readonly release: string;
  readonly imageId: string;
  readonly serviceVersion: string;
}

/**
 * Builds the CreateTags command that records which release and image use a volume next. The value includes the volume's id, because tags
 * are copied to volumes created from snapshots.
 */
export function volumeUseCommand(
  volume: string,
  { release, imageId, serviceVersion }: VolumeUse,
): CreateTagsCommand {
  const Tags = toTags({ [tagKeys.lastUse]: [volume, release, imageId, serviceVersion].join(' ') });
  return new CreateTagsCommand({ Resources: [volume], Tags });
}

/** Parses the tag of {@link volumeUseCommand}. Null if it is absent, or was copied from another volume. */
export function parseVolumeUse(volume: string, tag: string | undefined): VolumeUse | null {
  const [id, release = '', imageId = '', serviceVersion] = tag?.split(' ') ?? [];
  return id === volume && serviceVersion !== undefined ? { release, imageId, serviceVersion } : null;
}

/**
 * The release and image that last used each of these volumes, from its tag; null if it has no such tag. Volumes that do not exist are
 * omitted.
 */
export async function readVolumeUses(
  ec2: EC2Client,
  volumes: readonly string[],
): Promise<ReadonlyMap<string, VolumeUse | null>> {
  const found = await describeVolumes(ec2, { Filters: [{ Name: 'volume-id', Values: [...volumes] }] });
  return new Map(found.map(({ id, tags }) => [id, parseVolumeUse(id, tagOf(tags, tagKeys.lastUse))]));
}

/** How many volume ids fit into a tag value: EC2 allows 256 characters, and an id has 21. */
const idsPerTag = 11;

/**
 * Tags the data volumes to show that the cluster's first creation is in progress, or is done. The tag is overwritten and not deleted,
 * because the IAM policies of earlier versions do not allow deleting it.
 */
export async function markFounding(
  ec2: EC2Client,
  volumes: readonly string[],
  stage: 'begun' | 'done',
): Promise<void> {
  for (let from = 0; from < volumes.length; from += idsPerTag) {
    const Resources = volumes.slice(from, from + idsPerTag);
    const Tags = toTags({ [tagKeys.founding]: stage === 'begun' ? Resources.join(' ') : 'done' });
    await ec2.send(new CreateTagsCommand({ Resources, Tags }));
  }
}

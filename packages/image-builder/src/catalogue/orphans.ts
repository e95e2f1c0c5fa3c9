import {
  DeleteSnapshotCommand,
  paginateDescribeImages,
  paginateDescribeSnapshots,
  type EC2Client,
  type Image,
  type Snapshot,
} from '@aws-sdk/client-ec2';
import { tagKeys, tagRecord } from '../build/tags.js';

/** A snapshot whose image no longer exists. */
export interface OrphanSnapshot {
  readonly snapshotId: string;
  /** The name of the deregistered image. */
  readonly name: string;
  readonly version: string;
}

/**
 * Finds snapshots that were left behind by an interrupted image removal: they have an image's tags, but belong to no registered image.
 * Snapshots with build tags are skipped, because the next build removes those. The tags suffice, so no state is stored.
 */
export async function findOrphanSnapshots(client: EC2Client): Promise<OrphanSnapshot[]> {
  const [images, snapshots]: [Image[], Snapshot[]] = [[], []];
  // List snapshots first, so that the snapshot of an image created between the two calls is not mistaken for an orphan.
  const ofImages = [{ Name: 'tag-key', Values: [tagKeys.image] }];
  for await (const page of paginateDescribeSnapshots({ client }, { OwnerIds: ['self'], Filters: ofImages }))
    snapshots.push(...(page.Snapshots ?? []));
  if (snapshots.length === 0) return [];
  // List all images, not only Moult's, because another image may have been registered from the same snapshot.
  for await (const page of paginateDescribeImages({ client }, { Owners: ['self'] }))
    images.push(...(page.Images ?? []));
  return decideOrphans(snapshots, images);
}

/**
 * Deletes an orphaned snapshot and returns whether it is gone. EC2 refuses if an unlisted (for example disabled) image uses it, and briefly
 * after deregistration. The next prune tries again.
 */
export async function removeOrphan(ec2: EC2Client, { snapshotId }: OrphanSnapshot): Promise<boolean> {
  try {
    await ec2.send(new DeleteSnapshotCommand({ SnapshotId: snapshotId }));
    return true;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    if (error.name === 'InvalidSnapshot.NotFound') return true;
    if (error.name === 'InvalidSnapshot.InUse') return false;
    throw error;
  }
}

/** Returns the snapshots that belong to no image and no build. */
export function decideOrphans(
  snapshots: readonly Pick<Snapshot, 'SnapshotId' | 'Tags'>[],
  images: readonly Pick<Image, 'BlockDeviceMappings'>[],
): OrphanSnapshot[] {
  const used = new Set(
    images.flatMap(({ BlockDeviceMappings = [] }) => BlockDeviceMappings.map(({ Ebs }) => Ebs?.SnapshotId)),
  );
  return snapshots.flatMap(({ SnapshotId, Tags }) => {
    const tags = tagRecord(Tags);
    const [name, version] = [tags[tagKeys.image], tags[tagKeys.version]];
    if (SnapshotId === undefined || name === undefined || used.has(SnapshotId)) return [];
    return tags[tagKeys.build] === undefined
      ? [{ snapshotId: SnapshotId, name, version: version ?? '' }]
      : [];
  });
}

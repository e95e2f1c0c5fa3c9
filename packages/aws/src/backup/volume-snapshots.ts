import {
  CopySnapshotCommand,
  CreateSnapshotCommand,
  type EC2Client,
  paginateDescribeSnapshots,
} from '@aws-sdk/client-ec2';
import { z } from 'zod';
import { type ClusterSite, ownerFilters, ownerTags } from '../ec2/cluster.js';
import { tagKeys, tagOf, toTags } from '../ec2/tags.js';

/** An EBS snapshot of a cluster. */
export interface VolumeSnapshot {
  readonly id: string;
  /** `pending`, `completed`, or the state of an unusable snapshot. */
  readonly state: string;
  /** Why a copy has failed, if EC2 says so. */
  readonly stateMessage?: string | undefined;
  readonly encrypted: boolean;
  readonly sizeGiB: number;
  /** The size of the written blocks, if EC2 reports it. */
  readonly fullBytes?: number | undefined;
  readonly at: Date;
  readonly node: string;
  /** The ID of the backup that it belongs to. */
  readonly backup: string | undefined;
  /** The plan or restore that took this snapshot of a data volume. */
  readonly plan: string | undefined;
  readonly tags: Readonly<Record<string, string>>;
}

const snapshotSchema = z.object({
  SnapshotId: z.string(),
  State: z.string(),
  StateMessage: z.string().optional(),
  Encrypted: z.boolean().default(false),
  VolumeSize: z.number(),
  FullSnapshotSizeInBytes: z.number().optional(),
  StartTime: z.date(),
  Tags: z.array(z.object({ Key: z.string(), Value: z.string().default('') })).default([]),
});

/** Lists a cluster's snapshots of data volumes. */
export async function listVolumeSnapshots(
  ec2: EC2Client,
  cluster: Pick<ClusterSite, 'cluster' | 'environment'>,
): Promise<readonly VolumeSnapshot[]> {
  const found: VolumeSnapshot[] = [];
  const which = { OwnerIds: ['self'], Filters: ownerFilters(cluster) };
  for await (const { Snapshots = [] } of paginateDescribeSnapshots({ client: ec2 }, which))
    for (const { Tags, ...one } of z.array(snapshotSchema).parse(Snapshots)) {
      // Skip snapshots of root volumes, which are the only ones with an instance tag.
      if (tagOf(Tags, tagKeys.instance) !== undefined) continue;
      found.push({
        id: one.SnapshotId,
        state: one.State,
        stateMessage: one.StateMessage,
        encrypted: one.Encrypted,
        sizeGiB: one.VolumeSize,
        fullBytes: one.FullSnapshotSizeInBytes,
        at: one.StartTime,
        node: tagOf(Tags, tagKeys.node) ?? '',
        backup: tagOf(Tags, tagKeys.backup),
        plan: tagOf(Tags, tagKeys.plan),
        tags: Object.fromEntries(Tags.map(({ Key, Value }) => [Key, Value])),
      });
    }
  return found;
}

/** Starts a snapshot of a node's data volume, and returns its ID. Its content is fixed when this resolves. */
export async function startSnapshot(
  ec2: EC2Client,
  site: ClusterSite,
  of: { readonly volume: string; readonly node: string; readonly tags: Readonly<Record<string, string>> },
): Promise<string> {
  const tags = { ...ownerTags(site), ...of.tags, Name: `${of.node}-data`, [tagKeys.node]: of.node };
  const command = new CreateSnapshotCommand({
    VolumeId: of.volume,
    Description: `${of.node} of ${site.environment}/${site.cluster}`,
    TagSpecifications: [{ ResourceType: 'snapshot', Tags: toTags(tags) }],
  });
  return z.string().parse((await ec2.send(command)).SnapshotId);
}

/**
 * Starts to copy a completed snapshot into the client's region, with its tags and under that region's default EBS key. Returns the copy's
 * ID, or null if the account already has as many copies in progress as EC2 allows, which is 20 for each destination. The call has no
 * idempotency token. https://docs.aws.amazon.com/ebs/latest/userguide/ebs-copy-snapshot.html
 */
export async function startSnapshotCopy(
  ec2: EC2Client,
  { id, tags }: Pick<VolumeSnapshot, 'id' | 'tags'>,
  sourceRegion: string,
): Promise<string | null> {
  // Only AWS may set the tags with its prefix.
  const Tags = toTags(tags).filter(({ Key = '' }) => !Key.startsWith('aws:'));
  const command = new CopySnapshotCommand({
    SourceSnapshotId: id,
    SourceRegion: sourceRegion,
    Description: `Copy of ${id} in ${sourceRegion}, by Moult`,
    Encrypted: true,
    TagSpecifications: [{ ResourceType: 'snapshot', Tags }],
  });
  try {
    return z.string().parse((await ec2.send(command)).SnapshotId);
  } catch (error) {
    if (error instanceof Error && error.name === 'ResourceLimitExceeded') return null;
    throw error;
  }
}

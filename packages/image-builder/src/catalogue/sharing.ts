import {
  CreateTagsCommand,
  DescribeImageAttributeCommand,
  DescribeImagesCommand,
  DescribeSnapshotsCommand,
  type EC2Client,
  type Image,
  ModifyImageAttributeCommand,
  ModifySnapshotAttributeCommand,
} from '@aws-sdk/client-ec2';
import { withAllPages } from '@moult/aws/internal';
import { tagKeys, tagRecord, tags } from '../build/tags.js';

/** An image that this account owns or may launch. Undefined if EC2 does not list it. */
export async function describeImage(ec2: EC2Client, imageId: string): Promise<Image | undefined> {
  // Unlike `ImageIds`, a filter does not fail for a missing image.
  const Filters = [{ Name: 'image-id', Values: [imageId] }];
  const { Images = [] } = await ec2.send(
    withAllPages(new DescribeImagesCommand({ Filters, IncludeDeprecated: true })),
  );
  return Images[0];
}

/** The ids of an image's snapshots. Pure. */
export function snapshotIds(image: Image | undefined): readonly string[] {
  return (image?.BlockDeviceMappings ?? []).flatMap(({ Ebs }) => Ebs?.SnapshotId ?? []);
}

/** Finds the first image whose snapshots are all encrypted with the given KMS key ARN. */
export async function findFirstEncryptedWith<One extends { readonly imageId: string }>(
  ec2: EC2Client,
  images: readonly One[],
  kmsKey: string,
): Promise<One | undefined> {
  for (const image of images) {
    const SnapshotIds = [...snapshotIds(await describeImage(ec2, image.imageId))];
    if (SnapshotIds.length === 0) continue;
    const { Snapshots = [] } = await ec2.send(new DescribeSnapshotsCommand({ SnapshotIds }));
    if (Snapshots.every(({ KmsKeyId }) => KmsKeyId === kmsKey)) return image;
  }
  return undefined;
}

/**
 * Allows another account to launch and copy an image. Idempotent. A copy also needs access to the snapshots:
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/how-ami-copy-works.html#copy-ami-across-accounts
 */
export async function shareImage(ec2: EC2Client, image: Image, account: string): Promise<void> {
  // Record the account in a tag before granting access, so that revoking the image finds the account even if this process is killed in
  // between.
  const Tags = tags({ [`${tagKeys.sharedWith}${account}`]: 'true' });
  await ec2.send(new CreateTagsCommand({ Resources: [image.ImageId ?? ''], Tags }));
  await changePermissions(ec2, image, { Add: [{ UserId: account }] });
}

/** Whether others may launch an image. It is unknown for a deregistered image, which EC2 lists for a while. */
export type Sharing = 'private' | 'shared' | 'unknown';

/** Reads an image's launch permissions. Unlike its tags, they also show accounts and organizations that were added by hand. */
export async function readSharing(ec2: EC2Client, ImageId: string): Promise<Sharing> {
  try {
    const { LaunchPermissions = [] } = await ec2.send(
      new DescribeImageAttributeCommand({ ImageId, Attribute: 'launchPermission' }),
    );
    return LaunchPermissions.length > 0 ? 'shared' : 'private';
  } catch (error) {
    const gone = ['InvalidAMIID.NotFound', 'InvalidAMIID.Unavailable'];
    if (error instanceof Error && gone.includes(error.name)) return 'unknown';
    throw error;
  }
}

/** Withdraws an image from every account that {@link shareImage} shared it with. Their copies are not affected. */
export async function stopSharing(ec2: EC2Client, imageId: string): Promise<void> {
  const image = await describeImage(ec2, imageId);
  const Remove = Object.keys(tagRecord(image?.Tags))
    .filter((key) => key.startsWith(tagKeys.sharedWith))
    .map((key) => ({ UserId: key.slice(tagKeys.sharedWith.length) }));
  if (image !== undefined && Remove.length > 0) await changePermissions(ec2, image, { Remove });
}

async function changePermissions(
  ec2: EC2Client,
  image: Image,
  change: Partial<Record<'Add' | 'Remove', { UserId: string }[]>>,
): Promise<void> {
  await ec2.send(new ModifyImageAttributeCommand({ ImageId: image.ImageId, LaunchPermission: change }));
  for (const SnapshotId of snapshotIds(image))
    await ec2.send(new ModifySnapshotAttributeCommand({ SnapshotId, CreateVolumePermission: change }));
}

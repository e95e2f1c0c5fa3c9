import { DescribeImagesCommand, type EC2Client, type Image } from '@aws-sdk/client-ec2';
import { tagKeys } from '@moult/aws/internal';
import type { PinnedImage } from '../definition/lock-file.js';

/** The id of a pinned image in an account and region: its own, or that of its oldest copy. Null if it was not copied there. */
export async function findLocalImageId(
  ec2: EC2Client,
  pinned: PinnedImage,
  place: { readonly account: string | undefined; readonly region: string },
): Promise<string | null> {
  if (pinned.account === place.account && pinned.region === place.region) return pinned.imageId;
  const [oldest] = await listImageCopies(ec2, pinned, 'available');
  return oldest?.ImageId ?? null;
}

/** The copies of a pinned image that the account owns in the client's region, oldest first. */
export async function listImageCopies(
  ec2: EC2Client,
  pinned: PinnedImage,
  state: 'available' | 'pending',
): Promise<readonly Image[]> {
  const Filters = [
    { Name: `tag:${tagKeys.copyOf}`, Values: [pinned.imageId] },
    { Name: 'state', Values: [state] },
  ];
  const { Images = [] } = await ec2.send(new DescribeImagesCommand({ Owners: ['self'], Filters }));
  return Images.toSorted((one, other) => (one.CreationDate ?? '').localeCompare(other.CreationDate ?? ''));
}

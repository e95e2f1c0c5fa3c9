import { CreateTagsCommand, DescribeImagesCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { tagKeys } from '../ec2/tags.js';

/** Protects an image from `image prune` until a time (ISO 8601, UTC). A later time that it already has is kept. */
export async function keepImageUntil(ec2: EC2Client, imageId: string, until: string): Promise<void> {
  const { Images: [image] = [] } = await ec2.send(new DescribeImagesCommand({ ImageIds: [imageId] }));
  const kept = image?.Tags?.find(({ Key }) => Key === tagKeys.keepUntil)?.Value ?? '';
  if (kept >= until) return;
  const Tags = [{ Key: tagKeys.keepUntil, Value: until }];
  await ec2.send(new CreateTagsCommand({ Resources: [imageId], Tags }));
}

import { type EC2Client, type Image, paginateDescribeImages } from '@aws-sdk/client-ec2';

/** Debian's account, and Amazon's own images. https://wiki.debian.org/Cloud/AmazonEC2Image */
const owners = ['136693071363', 'amazon'];

/** A base image from which other images are built. */
export interface BaseImageFound {
  readonly name: string;
  /** When its owner deprecated it (ISO 8601), or null. A deprecated image can still be used. */
  readonly deprecated: string | null;
}

/**
 * The base image that a build would use: the newest that matches a name pattern. A deprecated one is chosen only if there is no other, as
 * for older Debian versions. Null if the account sees none. https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/ami-deprecate.html
 */
export async function findNewestBase(
  ec2: EC2Client,
  name: string,
  now: Date,
): Promise<BaseImageFound | null> {
  const Filters = [
    { Name: 'name', Values: [name] },
    { Name: 'state', Values: ['available'] },
  ];
  const which = { Owners: owners, IncludeDeprecated: true, Filters };
  const found: Image[] = [];
  for await (const { Images = [] } of paginateDescribeImages({ client: ec2 }, which)) found.push(...Images);
  const isDeprecated = ({ DeprecationTime: since }: Image): boolean =>
    since !== undefined && new Date(since) <= now;
  const [newest] = found.sort(
    (one, other) =>
      Number(isDeprecated(one)) - Number(isDeprecated(other)) ||
      (other.CreationDate ?? '').localeCompare(one.CreationDate ?? ''),
  );
  if (newest === undefined) return null;
  return {
    name: newest.Name ?? '',
    deprecated: isDeprecated(newest) ? (newest.DeprecationTime ?? null) : null,
  };
}

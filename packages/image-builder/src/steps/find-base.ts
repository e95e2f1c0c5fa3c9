import { DescribeImagesCommand, type EC2Client, type Image } from '@aws-sdk/client-ec2';
import { withAllPages } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import type { BaseImage } from '../build/run.js';
import type { BuildSettings } from '../build/settings.js';
import type { ImageDefinition } from '../definition/definition.js';

/**
 * Finds the newest available base image by owner and name. A public image is deprecated after at most two years but still works
 * (https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/ami-deprecate.html), so a deprecated one is used, with a warning, if there is no
 * other.
 */
export async function findBase(
  ec2: EC2Client,
  { base, name, version }: ImageDefinition,
  { watch, now }: Pick<BuildSettings, 'watch' | 'now'>,
): Promise<BaseImage> {
  const { Images = [] } = await ec2.send(
    withAllPages(
      new DescribeImagesCommand({
        Owners: [...base.owners],
        IncludeDeprecated: true,
        Filters: [
          { Name: 'name', Values: [base.name] },
          { Name: 'state', Values: ['available'] },
        ],
      }),
    ),
  );
  const isDeprecated = ({ DeprecationTime: since }: Image): boolean =>
    since !== undefined && new Date(since) <= now();
  const [newest] = [...Images].sort(
    (one, other) =>
      Number(isDeprecated(one)) - Number(isDeprecated(other)) ||
      (other.CreationDate ?? '').localeCompare(one.CreationDate ?? ''),
  );
  if (newest?.ImageId === undefined) {
    throw new BuildRefused(
      'base',
      `image.ts of ${name} ${version}: base.name: no available image of ${base.owners.join(' or ')} is called "${base.name}".`,
    );
  }
  if (isDeprecated(newest)) {
    const since = newest.DeprecationTime?.slice(0, 10) ?? '';
    const text = `the base ${newest.Name ?? newest.ImageId} is deprecated since ${since}; switch to a newer one, because its owner may remove it`;
    watch({ kind: 'note', text });
  }
  return {
    imageId: newest.ImageId,
    name: newest.Name ?? '',
    rootDevice: newest.RootDeviceName ?? '/dev/xvda',
    ...(newest.Architecture === undefined ? {} : { architecture: newest.Architecture }),
  };
}

import { randomUUID } from 'node:crypto';
import { CopyImageCommand, type EC2Client, type Image } from '@aws-sdk/client-ec2';
import { isFatalAwsError, poll, tagKeys as clusterTagKeys } from '@moult/aws/internal';
import { buildFeatureTags, describeImage, tagKeys, tagList } from '@moult/image-builder/internal';
import { CommandFailed } from '@moult/service';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { listImageCopies } from '../../locate/pinned-image.js';
import type { PinnedImage } from '../../definition/lock-file.js';
import { imageIdentity } from '../../definition/resolved.js';
import type { BuildContext } from './build-context.js';

/** Timeout for copying an image between regions (ms). AWS gives no upper bound; after a timeout, the next build resumes the wait. */
const copyMs = 3_600_000;

/** A request to copy a pinned image into an environment's region and account. */
export interface CopyRequest {
  readonly cluster: DefinedCluster;
  readonly pinned: PinnedImage;
  /** The user's tags. */
  readonly tags: Readonly<Record<string, string>>;
}

/**
 * Returns the available copy of a pinned image in the region of `ec2`. It starts one unless an earlier run did.
 * @throws {CommandFailed} (1) if the copy fails.
 */
export async function ensureCopy(
  context: BuildContext,
  ec2: EC2Client,
  request: CopyRequest,
): Promise<Image> {
  const { cluster, pinned } = request;
  const [available] = await listImageCopies(ec2, pinned, 'available');
  if (available !== undefined) return available;
  const [pending] = await listImageCopies(ec2, pinned, 'pending');
  const imageId = pending?.ImageId ?? (await ec2.send(copyCommand(request, context.now()))).ImageId ?? '';
  context.say(`${cluster.definition.name}: copying ${pinned.imageId} from ${pinned.region} to ${imageId}`);
  return poll<Image>(
    async () => {
      const image = await describeImage(ec2, imageId);
      if (image?.State === 'available') return { kind: 'done', value: image };
      const state = image?.State ?? 'pending';
      if (state === 'pending') return { kind: 'not-yet', because: 'it is pending' };
      const because = `The copy ${imageId} is ${state}: ${image?.StateReason?.Message ?? 'no reason given'}. Check that these credentials may use the KMS keys of the original and of the copy.`;
      throw CommandFailed.of('launch', 1, because, cluster.hints.again);
    },
    {
      what: `the copy ${imageId}`,
      everyMs: 2_000,
      deadlineMs: copyMs,
      signal: context.signal,
      isFatal: (error) => error instanceof CommandFailed || isFatalAwsError(error),
    },
  );
}

function copyCommand({ cluster, pinned, tags }: CopyRequest, now: Date): CopyImageCommand {
  const { imageId, region, sources, vpcBlocks, refreshed, guestScripts = {} } = pinned;
  const { definition, access } = cluster;
  // Takes the time of the last `--refresh` from the lock file, because it is part of the image's version but not of the definition.
  const image = { ...definition.image, ...(refreshed === undefined ? {} : { refreshed }) };
  const { name, version } = imageIdentity({ ...definition, image });
  // The tags are set in the CopyImage request itself, so the next build finds the copy even if this one is killed before the response.
  const Tags = tagList({
    ...tags,
    Name: `${name} ${version}`,
    [tagKeys.image]: name,
    [tagKeys.version]: version,
    [tagKeys.status]: 'tested',
    [clusterTagKeys.copyOf]: imageId,
    [`${tagKeys.builtFor}${definition.name}`]: 'true',
    ...(sources === undefined ? {} : { [tagKeys.sources]: sources }),
    ...(vpcBlocks === undefined ? {} : { [tagKeys.vpcBlocks]: vpcBlocks }),
    ...buildFeatureTags(Object.keys(guestScripts)),
  });
  return new CopyImageCommand({
    SourceImageId: imageId,
    SourceRegion: region,
    Name: `${name}-${version}-copy-${String(now.getTime())}`,
    Description: `Copy of ${imageId} in ${region}, by Moult`,
    Encrypted: true,
    ...(access.kmsKey === undefined ? {} : { KmsKeyId: access.kmsKey }),
    // A random idempotency token covers the SDK's retries. A token derived from the source image would keep returning a failed or deleted
    // copy.
    ClientToken: randomUUID(),
    TagSpecifications: [
      { ResourceType: 'image', Tags },
      { ResourceType: 'snapshot', Tags },
    ],
  });
}

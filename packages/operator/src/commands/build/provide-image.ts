import { CreateTagsCommand, type EC2Client, type Image } from '@aws-sdk/client-ec2';
import { poll } from '@moult/aws/internal';
import {
  describeImage,
  shareImage,
  snapshotIds,
  tagKeys,
  tagList,
  tagRecord,
} from '@moult/image-builder/internal';
import { CommandFailed } from '@moult/service';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { type BuildContext, locationOf } from './build-context.js';
import { type CopyRequest, ensureCopy } from './copy-image.js';
import { requireKeyIn } from './recipes.js';

/**
 * Makes the lock file's image available to an environment in the caller's AWS account, copying it from another region or account if needed.
 * @throws {CommandFailed} (4) if the original or the copy is missing or revoked.
 */
export async function provideImage(context: BuildContext, request: CopyRequest): Promise<void> {
  const { cluster, pinned } = request;
  const tags = { ...request.tags };
  const { region } = locationOf(cluster);
  const ec2 = await context.ec2(region);
  let image = await requireUsableOriginal(context, request);
  if (pinned.account !== context.account || pinned.region !== region) {
    requireKeyIn(cluster, region);
    image = await ensureCopy(context, ec2, request);
    requireTested(image, cluster);
    // Safety rule: another project may have made the copy, and its `image prune` keeps it only if the copy names this cluster too.
    tags[`${tagKeys.builtFor}${cluster.definition.name}`] = 'true';
  }
  await addTags(ec2, image, tags).catch((error: unknown) => {
    if (!(error instanceof Error && error.name === 'UnauthorizedOperation')) throw error;
    context.say(
      `warning: ${image.ImageId ?? ''} keeps its old tags, because ec2:CreateTags is denied. Required permissions: ${cluster.hints.other('policy', '--images').text}`,
    );
  });
  const { definition, environment } = cluster;
  context.frontend.onResult({
    images: [{ cluster: definition.name, environment, region, imageId: image.ImageId }],
  });
  context.say(`${describeEnvironment(cluster)}: ${image.ImageId ?? ''} is available in ${region}`);
}

/**
 * Shares a pinned image of the credentials' account with the account of an environment.
 * @throws {CommandFailed} (4) if it is missing, revoked, or encrypted with the default key.
 */
export async function shareWith(context: BuildContext, request: CopyRequest): Promise<void> {
  const { cluster, pinned } = request;
  const account = cluster.access.account ?? '';
  const image = await requireUsableOriginal(context, request);
  await shareImage(await context.ec2(pinned.region), image, account).catch((error: unknown) => {
    if (!(error instanceof Error) || !['InvalidParameter', 'OperationNotPermitted'].includes(error.name))
      throw error;
    const because = `${pinned.imageId} cannot be shared with ${account}: ${error.message} If it is encrypted with the default key, set kmsKey in the environment that builds it, and build it again.`;
    throw CommandFailed.of('request-rejected', 4, because, cluster.hints.other('build', '--refresh'));
  });
  context.say(`${describeEnvironment(cluster)}: shared ${pinned.imageId} with the account ${account}`);
}

/** Returns the image that the lock file pins. Safety rule: a missing or revoked image is not used, copied or shared. */
async function requireUsableOriginal(
  context: BuildContext,
  { cluster, pinned }: CopyRequest,
): Promise<Image> {
  const { imageId, account, region } = pinned;
  const image = await waitForPublishedImage(await context.ec2(region), imageId, context.signal);
  const isOwn = account === context.account;
  if (image?.State === 'available') {
    // Only an image in this account has its status tag checked, because another account's tags are invisible. Revoking a shared image stops
    // sharing it, so it would not be listed.
    if (isOwn) requireTested(image, cluster);
    return image;
  }
  if (isOwn) throw unusableImageError(`The pinned image ${imageId} no longer exists in ${region}.`, cluster);
  const because = `The pinned image ${imageId} of the account ${account} is not shared with ${context.account}, or was revoked or deleted. Set "account" for this environment in moult.config.ts, then run the next command with credentials for ${account}.`;
  throw CommandFailed.of('image-not-found', 4, because, cluster.hints.other('build'));
}

/**
 * Describes an image, waiting while it is tagged as a candidate: EC2 reads are eventually consistent, so a just-published image may still
 * show that tag.
 */
function waitForPublishedImage(
  ec2: EC2Client,
  imageId: string,
  signal: AbortSignal,
): Promise<Image | undefined> {
  return poll<Image | undefined>(
    async () => {
      const image = await describeImage(ec2, imageId);
      return tagRecord(image?.Tags)[tagKeys.status] === 'candidate'
        ? { kind: 'not-yet', because: 'it has not passed its boot test' }
        : { kind: 'done', value: image };
    },
    { what: `the image ${imageId}`, everyMs: 500, deadlineMs: 60_000, signal, isFatal: () => true },
  );
}

function requireTested({ ImageId = '', Tags }: Image, cluster: DefinedCluster): void {
  const status = tagRecord(Tags)[tagKeys.status] ?? 'not tagged as tested';
  if (status !== 'tested' && status !== 'released')
    throw unusableImageError(
      `The image ${ImageId} of ${describeEnvironment(cluster)} is ${status}.`,
      cluster,
    );
}

function unusableImageError(problem: string, { hints }: DefinedCluster): CommandFailed {
  const because = `${problem} Build and pin a new one with --refresh.`;
  return CommandFailed.of('image-not-found', 4, because, hints.other('build', '--refresh'));
}

/**
 * Adds the user's tags to an image and its snapshots. It makes no call if they are present, so that a pipeline needs only read access for
 * an unchanged image.
 */
async function addTags(ec2: EC2Client, image: Image, tags: CopyRequest['tags']): Promise<void> {
  const present = tagRecord(image.Tags);
  if (Object.entries(tags).every(([key, value]) => present[key] === value)) return;
  const Resources = [image.ImageId ?? '', ...snapshotIds(image)];
  await ec2.send(new CreateTagsCommand({ Resources, Tags: tagList(tags) }));
}

/** Names an environment in a message: `orders in prod`. Pure. */
export function describeEnvironment({ definition, environment }: DefinedCluster): string {
  return `${definition.name} in ${environment ?? ''}`;
}

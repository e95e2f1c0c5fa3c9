import { z } from 'zod';
import type { Context } from '../context.js';
import { omit } from '../model/omit.js';
import { defaultAccountId, type Settings } from '../options.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { type RunningCloud, listRunningClouds } from '../running-clouds.js';
import { type Entry, parseEntry } from './entry.js';

/** The URL path at which a cloud serves its images to other clouds on this host. */
export const peerImagesPath = '/_local-cloud/images';

/** An account's request for an image. */
export interface ImageRequest {
  readonly imageId: string;
  readonly account: string;
  /** Set when the image is being copied: the name under which the source cloud keeps its files for the destination cloud. */
  readonly keepAs?: string | undefined;
}

/** An image of another cloud, without its tags. */
interface PeerImage extends Entry {
  readonly ownerId: string;
}

/** Finds an image in the other running clouds of a region. Undefined if none has it for this account. */
export type PeerImages = (region: string, request: ImageRequest) => Promise<PeerImage | undefined>;

/**
 * Returns an available image if the requesting account owns it or has launch permission. A copy also needs permission for its snapshot:
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/how-ami-copy-works.html#copy-ami-across-accounts
 */
export async function offerImage(
  { store, host, accountId }: Context,
  { imageId, account, keepAs }: ImageRequest,
): Promise<Entry | undefined> {
  const allows = ({ sharedWith = [] }: { readonly sharedWith?: readonly string[] }): boolean =>
    account === accountId || sharedWith.includes(account);
  const image = store.images.get(imageId);
  if (image?.state !== 'available' || !allows(image)) return undefined;
  const snapshots = image.devices.flatMap(({ snapshotId }) => store.snapshots.get(snapshotId) ?? []);
  if (keepAs !== undefined) {
    if (image.owner !== 'self' || !snapshots.every(allows))
      throw new ApiError('InvalidRequest', 'You do not have permission to access the storage of this ami');
    if (image.devices.length > 1) throw unsupported('copies of an image with data volumes');
  }
  return {
    format: 1,
    image: omit(image, 'state', 'stateReason', 'owner', 'sharedWith'),
    content: keepAs === undefined ? 'not kept' : await host.images.keep(image.hostImageId, keepAs),
    snapshots: snapshots.map((snapshot) => omit(snapshot, 'state', 'sharedWith')),
    tags: {},
  };
}

/** Creates the lookup of images in other clouds. A cloud with the same account id but a different root key is unrelated and is skipped. */
export function peerImages({ registryDir, cloudId, accountId }: Settings): PeerImages {
  return async (region, request) => {
    const running = await listRunningClouds({ registryDir });
    const key = running.find((one) => one.cloudId === cloudId)?.credentials.accessKeyId;
    for (const peer of running.filter((one) => one.region === region && one.cloudId !== cloudId)) {
      const { accountId: ownerId = defaultAccountId } = peer;
      if (ownerId === accountId && peer.credentials.accessKeyId !== key) continue;
      const entry = await query(peer, request);
      if (entry !== undefined) return { ...entry, ownerId };
    }
    return undefined;
  };
}

const refusal = z.object({ code: z.string(), message: z.string() });

async function query(
  { endpoint, credentials }: RunningCloud,
  request: ImageRequest,
): Promise<Entry | undefined> {
  const response = await fetch(`${endpoint}${peerImagesPath}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${credentials.secretAccessKey}` },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(30_000),
  });
  if (response.ok) return parseEntry(await response.text());
  if (response.status === 404) return undefined;
  const { code, message } = refusal.parse(await response.json());
  throw new ApiError(code, message);
}

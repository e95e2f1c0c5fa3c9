import { z } from 'zod';
import type { Context } from '../context.js';
import { omit } from '../model/omit.js';
import { defaultAccountId, type Settings } from '../options.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { type RunningCloud, listRunningClouds } from '../running-clouds.js';
import { type Entry, parseEntry } from './entry.js';

/** The URL path at which a cloud serves its images and snapshots to other clouds on this host. */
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

/** A request for a snapshot of a data volume, by another region of the same account. */
export interface SnapshotRequest {
  readonly snapshotId: string;
  /** Set when the snapshot is being copied: the file to which the source cloud writes its bytes. */
  readonly keepAs?: string | undefined;
}

/** The properties that a copy takes from its original. */
export interface OfferedSnapshot {
  readonly sizeGiB: number;
  readonly encrypted: boolean;
}

/** Finds a snapshot in the account's running cloud of another region. Undefined if it has none with this id. */
export type PeerSnapshots = (
  region: string,
  request: SnapshotRequest,
) => Promise<OfferedSnapshot | undefined>;

/** Returns a snapshot for copying. Throws an ApiError unless it is complete. */
export async function offerSnapshot(
  { store, host }: Context,
  { snapshotId, keepAs }: SnapshotRequest,
): Promise<OfferedSnapshot | undefined> {
  const snapshot = store.snapshots.get(snapshotId);
  if (snapshot === undefined) return undefined;
  if (snapshot.content.kind === 'root') throw unsupported('copies of a snapshot of a root volume');
  if (snapshot.state !== 'completed') throw new ApiError('IncorrectState', 'Source snapshot is not complete');
  if (keepAs !== undefined) await host.volumes.keepSnapshot(snapshotId, keepAs);
  return { sizeGiB: snapshot.sizeGiB, encrypted: snapshot.encrypted };
}

/** Creates the lookup of images in other clouds. */
export function peerImages(settings: Settings): PeerImages {
  return async (region, request) => {
    for (const peer of await listPeers(settings, region)) {
      const answer = await query(peer, request);
      if (answer !== undefined) return { ...parseEntry(answer), ownerId: peer.accountId };
    }
    return undefined;
  };
}

const offeredSchema = z.object({ sizeGiB: z.number(), encrypted: z.boolean() });

/** Creates the lookup of snapshots in the account's other regions. */
export function peerSnapshots(settings: Settings): PeerSnapshots {
  return async (region, request) => {
    const peer = (await listPeers(settings, region)).find((one) => one.accountId === settings.accountId);
    const answer = peer && (await query(peer, request));
    return answer === undefined ? undefined : offeredSchema.parse(JSON.parse(answer));
  };
}

/** The other running clouds of a region. A cloud with the same account id but a different root key is unrelated and is skipped. */
async function listPeers(
  { registryDir, cloudId, accountId }: Settings,
  region: string,
): Promise<readonly Required<RunningCloud>[]> {
  const running = await listRunningClouds({ registryDir });
  const key = running.find((one) => one.cloudId === cloudId)?.credentials.accessKeyId;
  return running
    .filter((one) => one.region === region && one.cloudId !== cloudId)
    .map((one) => ({ accountId: defaultAccountId, ...one }))
    .filter((one) => one.accountId !== accountId || one.credentials.accessKeyId === key);
}

const refusal = z.object({ code: z.string(), message: z.string() });

async function query(
  { endpoint, credentials }: RunningCloud,
  request: ImageRequest | SnapshotRequest,
): Promise<string | undefined> {
  const response = await fetch(`${endpoint}${peerImagesPath}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${credentials.secretAccessKey}` },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(30_000),
  });
  if (response.ok) return response.text();
  if (response.status === 404) return undefined;
  const { code, message } = refusal.parse(await response.json());
  throw new ApiError(code, message);
}

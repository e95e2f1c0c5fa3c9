import { join } from 'node:path';
import { keepUnknownKeys } from '@moult/aws/internal';
import { z } from 'zod';
import { recipeDigest, type ResolvedCluster } from './resolved.js';
import { parseJsonFile, readJsonFile, writeJsonFile } from './stored-json.js';

/** The name of the lock file, which belongs in version control. */
export const lockFileName = 'moult.lock.json';

/** An image that `moult build` recorded in the lock file. Other regions and accounts run copies of it. */
export interface PinnedImage {
  readonly imageId: string;
  readonly account: string;
  readonly region: string;
  readonly serviceVersion: string;
  /** The name of the base image, for reviewers. */
  readonly base: string;
  /** The image's `moult:sources` tag. Copies need it, and another account cannot read the original's tags. */
  readonly sources?: string;
  /** The image's `moult:vpc-blocks` tag. Copies need it, and another account cannot read the original's tags. */
  readonly vpcBlocks?: string;
  /** A short checksum of each of Moult's files on the image, by path. Older pins have none. */
  readonly guestScripts?: Readonly<Record<string, string>>;
  /** The time of the last `build --refresh` (ISO 8601). */
  readonly refreshed?: string;
}

/** The pinned images by cluster name and recipe digest. */
export type ImageLock = Readonly<Record<string, Readonly<Record<string, PinnedImage>>>>;

const kind = 'a valid lock file';

const schema = z.object({
  version: z.literal(1),
  clusters: z.record(
    z.string(),
    z.record(
      z.string(),
      z.object({
        imageId: z.string().regex(/^ami-[0-9a-f]{8,17}$/),
        account: z.string(),
        region: z.string(),
        serviceVersion: z.string(),
        base: z.string(),
        sources: z.string().exactOptional(),
        vpcBlocks: z.string().exactOptional(),
        guestScripts: z.record(z.string(), z.string()).exactOptional(),
        refreshed: z.iso.datetime().exactOptional(),
      }),
    ),
  ),
});

/** Reads a folder's lock file. A missing file pins nothing. */
export async function readLockFile(folder: string): Promise<ImageLock> {
  return (await readJsonFile(join(folder, lockFileName), schema, kind))?.clusters ?? {};
}

/** Reads the pin of a resolved or stored definition. Null if it was never built, or its pin was since removed or refreshed. */
export async function readPin(folder: string, definition: ResolvedCluster): Promise<PinnedImage | null> {
  const pinned = (await readLockFile(folder))[definition.name]?.[recipeDigest(definition)];
  return pinned !== undefined && pinned.refreshed === definition.image.refreshed ? pinned : null;
}

/** Replaces a folder's lock file. Its unknown keys are kept, and so are those of each pin that still names the same image. */
export async function writeLockFile(folder: string, clusters: ImageLock): Promise<void> {
  const path = join(folder, lockFileName);
  const stored = await parseJsonFile(path, schema, kind);
  await writeJsonFile(path, keepUnknownKeys({ version: 1, clusters }, stored, ['imageId']));
}

import type { EC2Client } from '@aws-sdk/client-ec2';
import { listImagesInUse } from './images-in-use.js';
import { countsFrom, listImages, type CatalogueImage } from './images.js';
import { findOrphanSnapshots, removeOrphan, type OrphanSnapshot } from './orphans.js';
import { removeImage } from './remove-image.js';

/** The decision to keep or remove one image. */
export interface PruneVerdict {
  readonly image: CatalogueImage;
  readonly verdict: 'remove' | 'keep';
  /** The reason, as shown to the operator. */
  readonly because: string;
}

/**
 * Decides which images to remove. A rollback needs a node's current and previous image, so these are kept: images used by an instance or
 * launch template, promoted images, and the newest `keep` of the rest for each name and version.
 */
export function decidePrune(
  images: readonly CatalogueImage[],
  world: { readonly inUse: ReadonlySet<string>; readonly keep: number; readonly now?: number },
): PruneVerdict[] {
  const seen = new Map<string, number>();
  return [...images]
    .sort((one, other) => countsFrom(other).localeCompare(countsFrom(one)))
    .map((image) => {
      const group = `${image.name} ${image.version}`;
      if (world.inUse.has(image.imageId)) return { image, verdict: 'keep', because: 'in use' };
      if (image.status === 'released') return { image, verdict: 'keep', because: 'released' };
      if (image.status === 'candidate') return { image, verdict: 'keep', because: 'a build owns it' };
      if (image.status === 'revoked') return { image, verdict: 'remove', because: 'revoked and not in use' };
      const { keepUntil = '' } = image;
      if (Date.parse(keepUntil) > (world.now ?? 0))
        return { image, verdict: 'keep', because: `a backup needs it until ${keepUntil}` };
      const rank = (seen.get(group) ?? 0) + 1;
      seen.set(group, rank);
      return rank <= world.keep
        ? {
            image,
            verdict: 'keep',
            because: `among the newest ${world.keep} unused images of ${group}`,
          }
        : {
            image,
            verdict: 'remove',
            because: `older than the newest ${world.keep} unused images of ${group}`,
          };
    });
}

/** The result of a prune. In a dry run nothing listed here was removed. */
export interface Pruned {
  readonly images: readonly PruneVerdict[];
  /** Snapshots left behind when the removal of an image was killed halfway. */
  readonly orphanSnapshots: readonly OrphanSnapshot[];
}

/** Removes unneeded images and orphaned snapshots, or only lists them in a dry run. */
export async function prune(
  ec2: EC2Client,
  options: { readonly keep: number; readonly dryRun: boolean },
): Promise<Pruned> {
  // List orphans first. EC2 is eventually consistent, so snapshots deleted by this run could otherwise appear as orphans.
  const orphans = await findOrphanSnapshots(ec2);
  const all = await listImages(ec2);
  const images = decidePrune(all, { inUse: await listImagesInUse(ec2), keep: options.keep, now: Date.now() });
  if (options.dryRun) return { images, orphanSnapshots: orphans };
  for (const { image, verdict } of images) if (verdict === 'remove') await removeImage(ec2, image.imageId);
  const removed: OrphanSnapshot[] = [];
  for (const orphan of orphans) if (await removeOrphan(ec2, orphan)) removed.push(orphan);
  return { images, orphanSnapshots: removed };
}

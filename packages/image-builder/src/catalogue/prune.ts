import type { EC2Client } from '@aws-sdk/client-ec2';
import { listImagesInUse } from './images-in-use.js';
import { countsFrom, listImages, type CatalogueImage } from './images.js';
import { findOrphanSnapshots, removeOrphan, type OrphanSnapshot } from './orphans.js';
import { removeImage } from './remove-image.js';
import { readSharing, type Sharing } from './sharing.js';

/** The decision to keep or remove one image. */
export interface PruneVerdict {
  readonly image: CatalogueImage;
  readonly verdict: 'remove' | 'keep';
  /** The reason, as shown to the operator. */
  readonly because: string;
}

/** An image's standing according to a project's lock files and records: it is needed, that cannot be judged, or a newer image has replaced it in these clusters. */
export type ImageStanding =
  | { readonly kind: 'needed' | 'unjudged'; readonly because: string }
  | { readonly kind: 'superseded'; readonly clusters: readonly string[] };

/** The standings of the images of an account and region, according to a project with cluster definitions. */
export interface ProjectStandings {
  /** By image id. An image that the project knows nothing about is absent. */
  readonly images: ReadonlyMap<string, ImageStanding>;
  /** The ids of the launch templates whose older versions need no image, because the records say where a rollback leads. */
  readonly templates: ReadonlySet<string>;
}

/** Reads what a project knows about these images. It rejects if it cannot tell what the project needs. */
export type ReadStandings = (ec2: EC2Client, images: readonly CatalogueImage[]) => Promise<ProjectStandings>;

/** The inputs of {@link decidePrune} other than the images. */
interface PruneFacts {
  readonly inUse: ReadonlySet<string>;
  readonly keep: number;
  readonly now?: number;
  readonly standings?: ProjectStandings['images'] | undefined;
  /** By image id. An absent image counts as private. */
  readonly sharing?: ReadonlyMap<string, Sharing>;
}

/**
 * Decides which images to remove. Of the images that nothing needs, the newest `keep` stay for each defined cluster, and for each name and
 * version of the other images. Pure.
 */
export function decidePrune(images: readonly CatalogueImage[], facts: PruneFacts): PruneVerdict[] {
  const seen = new Map<string, number>();
  return [...images]
    .sort((one, other) => countsFrom(other).localeCompare(countsFrom(one)))
    .map((image) => {
      const standing = facts.standings?.get(image.imageId);
      const held = findHolder(image, facts) ?? findNeed(image, standing, facts.now ?? 0);
      if (held !== null) return { image, verdict: 'keep', because: held };
      // A revocation settles any doubt, because no command of any project can launch the image.
      if (image.status === 'revoked') return { image, verdict: 'remove', because: 'revoked and not in use' };
      const doubt = findDoubt(image, standing);
      if (doubt !== null) return { image, verdict: 'keep', because: doubt };
      const group =
        standing?.kind === 'superseded' ? standing.clusters.join(' and ') : `${image.name} ${image.version}`;
      const rank = (seen.get(group) ?? 0) + 1;
      seen.set(group, rank);
      const newest = `the newest ${facts.keep} unused images of ${group}`;
      return rank <= facts.keep
        ? { image, verdict: 'keep', because: `among ${newest}` }
        : { image, verdict: 'remove', because: `older than ${newest}` };
    });
}

/** The reason to keep an image that EC2 and the image's status give, or null. */
function findHolder({ imageId, status }: CatalogueImage, { inUse, sharing }: PruneFacts): string | null {
  if (inUse.has(imageId)) return 'in use';
  if (status === 'released') return 'released';
  if (status === 'candidate') return 'a build owns it';
  const shared = sharing?.get(imageId);
  if (shared === 'shared') return 'shared with other accounts';
  return shared === 'unknown' ? 'cannot be judged: EC2 does not report whether it is shared' : null;
}

/** The reason why a pin, a rollback or a backup needs an image, or null. */
function findNeed(
  { keepUntil }: CatalogueImage,
  standing: ImageStanding | undefined,
  now: number,
): string | null {
  if (standing?.kind === 'needed') return standing.because;
  // Safety rule: an unreadable time has not passed.
  return keepUntil === undefined || Date.parse(keepUntil) <= now
    ? null
    : `a backup needs it until ${keepUntil}`;
}

/** The reason why it is unknown whether an image is needed, or null. */
function findDoubt({ builtFor }: CatalogueImage, standing: ImageStanding | undefined): string | null {
  if (standing?.kind === 'unjudged') return standing.because;
  if (standing === undefined && builtFor !== undefined)
    return `cannot be judged outside the project that defines ${builtFor.join(' and ')}`;
  return null;
}

/** The result of a prune. In a dry run nothing listed here was removed. */
export interface Pruned {
  readonly images: readonly PruneVerdict[];
  /** Snapshots left behind when the removal of an image was killed halfway. */
  readonly orphanSnapshots: readonly OrphanSnapshot[];
}

/**
 * Removes unneeded images and orphaned snapshots, or only lists them in a dry run. Without `readStandings`, the images of defined clusters
 * are kept. If a read fails, it rejects before it removes anything.
 */
export async function prune(
  ec2: EC2Client,
  options: {
    readonly keep: number;
    readonly dryRun: boolean;
    readonly readStandings?: ReadStandings | undefined;
  },
): Promise<Pruned> {
  // List orphans first. EC2 is eventually consistent, so snapshots deleted by this run could otherwise appear as orphans.
  const orphans = await findOrphanSnapshots(ec2);
  const all = await listImages(ec2);
  const project = await options.readStandings?.(ec2, all);
  const inUse = await listImagesInUse(ec2, project?.templates);
  const facts = { inUse, keep: options.keep, now: Date.now(), standings: project?.images };
  // Sharing takes one request for each image, so it is read only for those that would otherwise be removed.
  const sharing = new Map<string, Sharing>();
  for (const { image, verdict } of decidePrune(all, facts))
    if (verdict === 'remove') sharing.set(image.imageId, await readSharing(ec2, image.imageId));
  const images = decidePrune(all, { ...facts, sharing });
  if (options.dryRun) return { images, orphanSnapshots: orphans };
  for (const { image, verdict } of images) if (verdict === 'remove') await removeImage(ec2, image.imageId);
  const removed: OrphanSnapshot[] = [];
  for (const orphan of orphans) if (await removeOrphan(ec2, orphan)) removed.push(orphan);
  return { images, orphanSnapshots: removed };
}

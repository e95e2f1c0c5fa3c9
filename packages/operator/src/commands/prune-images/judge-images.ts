import { tagKeys } from '@moult/aws/internal';
import {
  type CatalogueImage,
  countsFrom,
  type ImageStanding,
  type TemplateImages,
} from '@moult/image-builder/internal';
import { isDefinedVersion } from '../../definition/resolved.js';

/** An image that must be kept, together with its copies. */
export interface ImageNeed {
  readonly imageId: string;
  readonly because: string;
}

/** A cluster of `moult.config.ts`. */
export interface ProjectCluster {
  readonly name: string;
  readonly environments: readonly string[];
  /** The ids of its images in the lock files. */
  readonly pins: readonly string[];
  /** The ids of the launch templates that its environments have in this account and region. */
  readonly templates: readonly string[];
  /** Why it is unknown which images the cluster needs. Empty if that is known. */
  readonly doubts: readonly string[];
}

/** The facts about images from a project's files, its state buckets and EC2. */
export interface ProjectFacts {
  readonly clusters: readonly ProjectCluster[];
  readonly needs: readonly ImageNeed[];
  /** All launch templates of the account and region. */
  readonly templates: readonly TemplateImages[];
}

/** Decides for each image that the project needs or has built whether it must be kept. The result omits all other images. Pure. */
export function judgeImages(
  images: readonly CatalogueImage[],
  facts: ProjectFacts,
): ReadonlyMap<string, ImageStanding> {
  return new Map(
    images.flatMap((image): (readonly [string, ImageStanding])[] => {
      const need = facts.needs.find(({ imageId }) => isImageOrCopy(image, imageId));
      if (need !== undefined) return [[image.imageId, { kind: 'needed', because: need.because }]];
      const clusters = listOwners(image, facts);
      if (clusters.length === 0) return [];
      const [doubt] = clusters.flatMap((name) => findDoubt(image, name, images, facts) ?? []);
      if (doubt === undefined) return [[image.imageId, { kind: 'superseded', clusters }]];
      return [[image.imageId, { kind: 'unjudged', because: `cannot be judged: ${doubt}` }]];
    }),
  );
}

/** Whether an image has this id, or is a copy of the image that has it. Pure. */
export function isImageOrCopy({ imageId, copyOf }: CatalogueImage, id: string): boolean {
  return imageId === id || copyOf === id;
}

/**
 * The clusters that an image was built for, or that have run it. The launch templates also identify images that lack the tag. A ready-made
 * release's image belongs to no cluster, even if one ran it before it got a definition.
 */
function listOwners(image: CatalogueImage, { clusters, templates }: ProjectFacts): readonly string[] {
  const naming = templates.filter(
    ({ all }) => isDefinedVersion(image.version) && all.includes(image.imageId),
  );
  const users = clusters.filter((cluster) => naming.some(({ id }) => cluster.templates.includes(id)));
  return [...new Set([...(image.builtFor ?? []), ...users.map(({ name }) => name)])].sort();
}

/** Safety rule: an image counts as replaced only if no lock file of another project or branch is likely to pin it. */
function findDoubt(
  image: CatalogueImage,
  name: string,
  images: readonly CatalogueImage[],
  { clusters, templates }: ProjectFacts,
): string | null {
  const cluster = clusters.find((one) => one.name === name);
  if (cluster === undefined) return `this project does not define ${name}`;
  const [doubt] = cluster.doubts;
  if (doubt !== undefined) return doubt;
  const foreign = findForeignEnvironment(cluster, templates);
  if (foreign !== undefined) return `${name} also exists in ${foreign}, which this project does not define`;
  const pinned = images.filter((one) => cluster.pins.some((id) => isImageOrCopy(one, id)));
  if (pinned.some((one) => countsFrom(one) > countsFrom(image))) return null;
  return `the lock file pins no newer image of ${name} in this region, so another branch may pin this one`;
}

/** A permanent environment of another project that has a cluster of the same name. A rehearsal's environment has an expiry time. */
function findForeignEnvironment(
  { name, environments }: ProjectCluster,
  templates: readonly TemplateImages[],
): string | undefined {
  return templates
    .filter(({ tags }) => tags[tagKeys.cluster] === name && tags[tagKeys.expires] === undefined)
    .flatMap(({ tags }) => tags[tagKeys.environment] ?? [])
    .find((environment) => !environments.includes(environment));
}

import { sep } from 'node:path';
import { CommandFailed } from '@moult/service';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { type ImageLock, lockFileName } from '../../definition/lock-file.js';
import { recipeDigest } from '../../definition/resolved.js';

/** The environments of a cluster that run the same image, in the order of the definition. */
export type Recipe = readonly [DefinedCluster, ...DefinedCluster[]];

/** The options of `moult build` that decide whether an image is built. */
export interface PinOptions {
  readonly refresh?: boolean;
  readonly locked?: boolean;
}

/** Groups a cluster's environments that can share one image: those with the same image settings and `moult.lock.json`. Pure. */
export function recipesOf(environments: readonly DefinedCluster[]): readonly Recipe[] {
  const recipes = new Map<string, Recipe>();
  for (const one of environments) {
    const key = `${recipeDigest(one.definition)} ${one.imageFolder}`;
    const earlier = recipes.get(key);
    recipes.set(key, earlier === undefined ? [one] : [...earlier, one]);
  }
  return [...recipes.values()];
}

/** Whether the credentials of an account may be used for an environment. Pure. */
export function isCovered({ access }: DefinedCluster, account: string): boolean {
  return (access.account ?? account) === account;
}

/** Whether a folder is inside `node_modules`, where the next installation would discard any change. Pure. */
export function isInstalled(folder: string): boolean {
  return folder.split(sep).includes('node_modules');
}

/**
 * Whether an image has to be built. Safety rule: only `--refresh` replaces an image that the lock file already pins. Pure.
 * @throws {CommandFailed} (4) if a build is needed but the lock file must not change.
 */
export function needsBuild([first]: Recipe, { refresh, locked }: PinOptions): boolean {
  const { pinned, imageFolder, definition, hints } = first;
  if (pinned !== null && refresh !== true) return false;
  if (isInstalled(imageFolder)) {
    const problem = pinned === null ? 'pins no image for this definition of' : 'pins the image of';
    throw CommandFailed.of(pinned === null ? 'image-not-found' : 'not-supported', 4, [
      `The installed package in ${imageFolder} ${problem} ${definition.name}, and its ${lockFileName} cannot be changed here.`,
      'Build the image in the repository of that package, then update the package. The name, service and image must be the same in both repositories.',
    ]);
  }
  if (locked !== true) return true;
  const because = `${lockFileName} has no image for this definition of ${definition.name}, and --locked builds none. Build it, and commit the lock file.`;
  throw CommandFailed.of('image-not-found', 4, because, hints.other('build'));
}

/**
 * Checks that an image built for `builder` can be shared with the recipe's other accounts. Pure.
 * @throws {CommandFailed} (1) if it would be encrypted with the default key, or with a key of another region.
 */
export function requireUsableKey(
  recipe: Recipe,
  builder: DefinedCluster,
  { account, region }: { readonly account: string; readonly region: string },
): void {
  requireKeyIn(builder, region);
  const other = recipe.find((one) => !isCovered(one, account));
  if (other === undefined || builder.access.kmsKey !== undefined) return;
  const because = `${other.environment ?? ''} is in the account ${other.access.account ?? ''}, and AWS does not share an image that is encrypted with the default key. Set ${keyOf(builder)} to the ARN of a customer-managed KMS key in ${region} that this account may use.`;
  throw CommandFailed.of('invalid-definition', 1, because);
}

/**
 * Checks that the environment's KMS key is in its region, because EC2 accepts an unusable key at first and fails only minutes later. Pure.
 * @throws {CommandFailed} (1)
 */
export function requireKeyIn(cluster: DefinedCluster, region: string): void {
  const keyRegion = cluster.access.kmsKey?.split(':')[3] ?? region;
  if (keyRegion === region) return;
  const because = `${keyOf(cluster)} is a key in ${keyRegion}, but the environment is in ${region}. Set it to a key of that region.`;
  throw CommandFailed.of('invalid-definition', 1, because);
}

function keyOf({ environment }: DefinedCluster): string {
  return `environments.${environment ?? ''}.kmsKey`;
}

/**
 * The tags of an environment's image. Environments in one region and account share the image; if their tags conflict, the first environment
 * wins. Pure.
 */
export function imageTagsFor(recipe: Recipe, { access }: DefinedCluster): Readonly<Record<string, string>> {
  const sharing = recipe.filter(
    (one) => one.access.region === access.region && one.access.account === access.account,
  );
  return Object.fromEntries(
    sharing.toReversed().flatMap(({ definition }) => Object.entries(definition.tags)),
  );
}

/** Returns the lock file's content without the cluster's pinned images that none of these environments uses. Pure. */
export function withoutUnusedPins(
  lock: ImageLock,
  name: string,
  environments: readonly DefinedCluster[],
): ImageLock {
  const used = new Set(environments.map(({ definition }) => recipeDigest(definition)));
  const pins = Object.entries(lock[name] ?? {});
  const kept = pins.filter(([digest]) => used.has(digest));
  return kept.length === pins.length ? lock : { ...lock, [name]: Object.fromEntries(kept) };
}

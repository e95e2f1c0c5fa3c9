import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { checkDefinition } from '@moult/image-builder/internal';
import { CommandFailed } from '@moult/service';
import { readPin } from '../../definition/lock-file.js';
import type { ResolvedCluster } from '../../definition/resolved.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { toImageRequest } from '../../definition/image-definition.js';

type ImageInputs = Pick<DefinedCluster, 'definition' | 'imageFolder' | 'images'>;

/** Reads the files that this Moult would put into a cluster's image, as short checksums by path. The user's files are not among them. */
export async function readGuestScripts({
  definition,
  imageFolder: folder,
  images,
}: ImageInputs): Promise<Readonly<Record<string, string>>> {
  if (images === null) return {};
  const recipe = images.image(toImageRequest(definition, folder));
  const loaded = await checkDefinition(recipe, { file: `The image of ${definition.name}`, folder });
  const checksum = (from: string): string =>
    createHash('sha256')
      .update(loaded.contents.get(from) ?? '')
      .digest('hex')
      .slice(0, 12);
  return Object.fromEntries(loaded.definition.files.map(({ from, to }) => [to, checksum(from)]));
}

/** Compares the guest scripts of a definition's pinned image with this Moult's. */
export async function compareGuestScripts(
  cluster: ImageInputs,
): Promise<
  { readonly kind: 'same' | 'unpinned' } | { readonly kind: 'different'; readonly sentence: string }
> {
  const pinned = await readPin(cluster.imageFolder, cluster.definition);
  if (pinned === null) return { kind: 'unpinned' };
  const { imageId, guestScripts: recorded } = pinned;
  if (recorded === undefined)
    return {
      kind: 'different',
      sentence: `The pinned image ${imageId} has the guest scripts of an older Moult.`,
    };
  const current = await readGuestScripts(cluster);
  const changed = Object.keys({ ...recorded, ...current }).filter((path) => recorded[path] !== current[path]);
  if (changed.length === 0) return { kind: 'same' };
  const names = changed.map((path) => posix.basename(path)).join(', ');
  return {
    kind: 'different',
    sentence: `The pinned image ${imageId} has other guest scripts than this Moult (${names}).`,
  };
}

/** The keys of a definition that need a guest script which older images lack. */
const neededScripts: readonly (readonly [key: keyof ResolvedCluster, path: string])[] = [
  ['pointInTimeRecovery', '/usr/lib/moult/archive'],
];

/**
 * Safety rule: a definition is applied only if its pinned image has the guest scripts that its keys need. Pure.
 * @throws {CommandFailed} (4)
 */
export function requireGuestScripts({ definition, pinned, rehearsed, hints }: DefinedCluster): void {
  // A rehearsal has no lock file, and builds its images with this Moult's scripts.
  if (rehearsed !== undefined || pinned === null) return;
  for (const [key, path] of neededScripts) {
    if (definition[key] === undefined || pinned.guestScripts?.[path] !== undefined) continue;
    const because = `${key} needs ${path}, which the pinned image ${pinned.imageId} lacks. Rebuild the image; applying it replaces every node.`;
    throw CommandFailed.of('image-incompatible', 4, because, hints.other('build', '--refresh'));
  }
}

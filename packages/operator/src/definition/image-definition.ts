import { posix, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ImageDefinitionInput, ServiceImages } from '@moult/image-builder';
import {
  checkDefinition,
  type LoadedDefinition,
  type ServiceImageRequest,
} from '@moult/image-builder/internal';
import { invalidDefinition, type Problem } from './problems.js';
import {
  type ClusterSource,
  imageIdentity,
  type ResolvedCluster,
  type ResolvedFile,
  type ResolvedImage,
} from './resolved.js';
import { nameSourceKeys } from './source-keys.js';

/** The folder on the image for Moult's scripts and their generated files. The user's files may not be placed there. */
const reservedFolder = '/usr/lib/moult/';

/** Converts a definition to the request for its service's recipe. The file of `service.source` is relative to `folder`. */
export function toImageRequest({ service, image }: ResolvedCluster, folder: string): ServiceImageRequest {
  const { source } = service;
  const { base } = image;
  return {
    ...service,
    source: source && {
      url: 'url' in source ? source.url : pathToFileURL(resolve(folder, source.file)).href,
      sha256: source.sha256,
    },
    architecture: image.architecture,
    // The image builder rejects the keys that a newer Moult may have added to a recorded base.
    base: base && { name: base.name, ...(base.owners && { owners: base.owners }) },
    debian: image.debian,
    recipe: image.recipe,
  };
}

/** The problems of a request: the optional keys that the recipe does not support, and the recipe's own findings. Pure. */
export function requestProblems(images: ServiceImages, request: ServiceImageRequest): readonly Problem[] {
  const unsupported = (['source', 'extensions', 'upgradeFrom', 'debian'] as const)
    .filter((key) => request[key] !== undefined && images.supports?.includes(key) !== true)
    .map((key) => ({
      key: `${key === 'debian' ? 'image' : 'service'}.${key}`,
      message: 'is not supported for this service: remove it',
    }));
  return [...unsupported, ...images.problems(request)];
}

/**
 * Builds the image builder's input for a cluster: the service's recipe, followed by the user's files, scripts and tests from
 * `source.contents`. `folder` holds `sources.lock.json`. With `substitute`, another version of the service may be installed if the named
 * one cannot be downloaded.
 * @throws {CommandFailed} (1) if the recipe refuses the definition, or a user's file would replace one of the recipe.
 */
export async function buildImageDefinition(
  source: ClusterSource,
  images: ServiceImages,
  options: { readonly folder: string; readonly substitute: boolean },
): Promise<LoadedDefinition> {
  const { name, service, image } = source.definition;
  const request = toImageRequest(source.definition, options.folder);
  // The definition is validated again, because a stored one may have been accepted by a Moult version with other rules.
  const problems = requestProblems(images, request);
  if (problems.length > 0) throw invalidDefinition(name, problems);
  const recipe = images.image(request);
  const conflicts = conflictsWith(recipe, image);
  if (conflicts.length > 0) throw invalidDefinition(name, conflicts);

  const contents = new Map<string, Buffer>();
  const add = (list: string, index: number, { from, sha256 }: ResolvedFile): string => {
    const bytes = source.contents.get(sha256);
    if (bytes === undefined) throw new Error(`The content of ${from} (${sha256}) is missing.`);
    const path = `${list}/${String(index)}/${posix.basename(from)}`;
    contents.set(path, bytes);
    return path;
  };
  const files = image.files.map((file, at) => ({
    from: add('files', at, file),
    to: file.to,
    mode: file.mode,
  }));
  const scripts = image.scripts.map((file, at) => ({ script: add('scripts', at, file) }));
  const tests = image.tests.map((file, at) => ({ script: add('tests', at, file) }));
  const composed: ImageDefinitionInput = {
    ...recipe,
    ...imageIdentity(source.definition),
    files: [...(recipe.files ?? []), ...files],
    provision: [...(recipe.provision ?? []), ...scripts],
    tests: [...recipe.tests, ...tests],
  };
  const origin = `The image of ${name}`;
  const loaded = await checkDefinition(composed, { file: origin, folder: options.folder, contents });
  const { lock } = loaded;
  return {
    ...loaded,
    origin,
    sourceKeys: nameSourceKeys(source.definition, origin),
    lock: lock && { path: lock.path, files: { ...lock.files, ...images.checksums } },
    exactly: options.substitute ? undefined : service.version,
  };
}

function conflictsWith(recipe: ImageDefinitionInput, { files }: ResolvedImage): readonly Problem[] {
  const taken = new Set(recipe.files?.map(({ to }) => to));
  return files.flatMap(({ to }, index) => {
    // On Debian, /lib is a link to /usr/lib.
    const path = posix.normalize(to).replace(/^\/lib\//, '/usr/lib/');
    if (!taken.has(path) && !path.startsWith(reservedFolder)) return [];
    const message = `is ${to}, which belongs to Moult: choose another path, or use service.settings or a systemd drop-in`;
    return [{ key: `image.files[${String(index)}].to`, message }];
  });
}

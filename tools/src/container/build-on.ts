import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { runDocker } from './docker.js';
import { writeLayer } from './layer.js';

const scratch = resolve(import.meta.dirname, '../../../.moult/containers');

/** The additions to a base image. */
export interface ImageAdditions {
  readonly tag: string;
  /** A folder whose contents are copied to the image's root. */
  readonly files: string;
  /** Additional lines for the image's Dockerfile. */
  readonly lines: readonly string[];
}

/** Builds an image on top of another. The layer is reproducible, so a registry stores it only once. */
export async function buildOn(base: string, { tag, files, lines }: ImageAdditions): Promise<void> {
  await using context = await createScratchFolder('context');
  await writeLayer(files, join(context.path, 'layer.tar'));
  // ADD keeps an archive's dates, whereas COPY would give folders the current date.
  const file = [`FROM ${base}`, 'ADD layer.tar /', ...lines, ''];
  await writeFile(join(context.path, 'Dockerfile'), file.join('\n'));
  await runDocker(['build', '--quiet', '--tag', tag, context.path]);
}

/** A temporary folder inside the checkout, because /tmp may be too small for a provider. */
export async function createScratchFolder(
  what: string,
): Promise<AsyncDisposable & { readonly path: string }> {
  await mkdir(scratch, { recursive: true });
  const path = await mkdtemp(join(scratch, `${what}-`));
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }) };
}

import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GenericContainer, getContainerRuntimeClient } from 'testcontainers';
import { fetchPackages, extractPackageTar, type PinnedPackage } from './packages.js';

/** A container image built from Debian packages alone. It needs no registry, not even for a base image. */
export interface FixtureImage {
  /** The name of the image and of its package cache folder, such as `etcd-probe-fixture`. */
  readonly name: string;
  readonly packages: readonly PinnedPackage[];
  /** The path of the entry point in the image. */
  readonly program: string;
}

const kept = join(import.meta.dirname, '../../../.moult');
const found = new Map<string, Promise<string>>();

/** Returns the image's tag, and builds the image if Docker does not have it. Concurrent calls share one build. */
export function ensureFixtureImage(image: FixtureImage): Promise<string> {
  const digest = createHash('sha256').update(JSON.stringify(image)).digest('hex').slice(0, 12);
  const tag = `${image.name}:${digest}`;
  const known = found.get(tag) ?? findOrBuild(image, tag);
  found.set(tag, known);
  return known;
}

async function findOrBuild(image: FixtureImage, tag: string): Promise<string> {
  const { container } = await getContainerRuntimeClient();
  const known = await container.dockerode
    .getImage(tag)
    .inspect()
    .catch(() => null);
  if (known === null) await build(image, tag);
  return tag;
}

async function build({ name, packages, program }: FixtureImage, tag: string): Promise<void> {
  const context = await mkdtemp(join(tmpdir(), `${name}-image-`));
  try {
    const paths = await fetchPackages(packages, join(kept, name));
    const parts: string[] = [];
    for (const [at, archive] of (await Promise.all(paths.map(extractPackageTar))).entries()) {
      const part = `part-${String(at)}.tar`;
      await writeFile(join(context, part), archive);
      parts.push(part);
    }
    // ADD unpacks archives. One instruction adds them all, because an image can have at most 127 layers.
    const lines = ['FROM scratch', `ADD ${parts.join(' ')} /`, `ENTRYPOINT ${JSON.stringify([program])}`];
    await writeFile(join(context, 'Dockerfile'), `${lines.join('\n')}\n`);
    await GenericContainer.fromDockerfile(context).build(tag, { deleteOnExit: false });
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}

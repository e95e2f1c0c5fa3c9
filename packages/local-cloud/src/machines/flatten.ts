import type Docker from 'dockerode';
import { drainProgress } from './engine-progress.js';
import type { Engine } from './engine.js';

/**
 * Creates a single-layer image of a container's current files. `docker commit` would keep deleted files in a lower layer. Volumes, /run,
 * /tmp and device nodes are mounts and so are not included.
 */
export async function flatten(
  engine: Engine,
  container: Docker.Container,
  tag: string,
  labels: Readonly<Record<string, string>>,
): Promise<void> {
  const separator = tag.lastIndexOf(':');
  const changes = Object.entries(labels).map(
    ([key, value]) => `LABEL ${JSON.stringify(key)}=${JSON.stringify(value)}`,
  );
  const files = await container.export();
  const progress = await engine.importImage(files, {
    fromSrc: '-',
    repo: tag.slice(0, separator),
    tag: tag.slice(separator + 1),
    changes,
  });
  await drainProgress(progress);
}

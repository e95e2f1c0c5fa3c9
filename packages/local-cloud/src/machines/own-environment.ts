import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { extract, pack, type Header } from 'tar-stream';
import { ignoreAbsence } from './engine.js';
import { withoutCloud } from './environment.js';

/** One file of a machine with its owner and mode. */
interface KeptFile {
  readonly header: Header;
  readonly content: string;
}

/**
 * Runs a job with the cloud's lines removed from a container's /etc/environment, then restores them. If the process is killed in between,
 * they are missing until the next boot.
 */
export async function withOwnEnvironment(
  container: Docker.Container,
  job: () => Promise<void>,
): Promise<void> {
  const file = await readFile(container, '/etc/environment');
  const own = file && withoutCloud(file.content);
  if (file === undefined || own === undefined || own === file.content) return job();
  await writeFile(container, '/etc', { ...file, content: own });
  try {
    await job();
  } finally {
    await writeFile(container, '/etc', file);
  }
}

/** Reads a regular file through Docker, without running guest code. Undefined if it does not exist. */
async function readFile(container: Docker.Container, path: string): Promise<KeptFile | undefined> {
  const archive = await ignoreAbsence(container.getArchive({ path }));
  if (archive === undefined) return undefined;
  const entries = extract();
  archive.pipe(entries);
  let found: KeptFile | undefined;
  for await (const entry of entries) {
    const content = await text(entry);
    if (entry.header.type === 'file') found = { header: entry.header, content };
  }
  return found;
}

async function writeFile(container: Docker.Container, directory: string, file: KeptFile): Promise<void> {
  const archive = pack();
  archive.entry({ ...file.header, size: Buffer.byteLength(file.content) }, file.content);
  archive.finalize();
  // dockerode does not recognize tar-stream's stream type, so pipe it through a Node.js stream.
  await container.putArchive(archive.pipe(new PassThrough()), { path: directory });
}

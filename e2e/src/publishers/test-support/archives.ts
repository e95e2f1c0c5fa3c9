import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';

/** The contents of an archive: each file's text by its path. */
export type Entries = Readonly<Record<string, string>>;

/** Creates a folder that is removed after the test. */
export async function createFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-publishers-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

/** Writes a file, and creates its folders. */
export async function writeWithFolders(path: string, content: Uint8Array | string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  await writeFile(path, content, { mode: 0o755 });
}

/** Packs an archive. A `deb` needs the entry `DEBIAN/control`. */
export async function pack(format: 'tar.gz' | 'zip' | 'deb', entries: Entries): Promise<Buffer> {
  const folder = await createFolder();
  const cwd = join(folder, 'contents');
  const output = join(folder, 'archive');
  for (const [path, text] of Object.entries(entries)) await writeWithFolders(join(cwd, path), text);
  const names = await readdir(cwd);
  const run = execa({ cwd });
  if (format === 'tar.gz') await run`tar -czf ${output} ${names}`;
  else if (format === 'zip') await run`python3 -m zipfile -c ${output} ${names}`;
  else await run`dpkg-deb -Zxz -z0 --nocheck --build . ${output}`;
  return readFile(output);
}

/** Compresses a text with libbz2. */
export async function compressBzip2(input: string): Promise<Buffer> {
  const program = 'import bz2, sys; sys.stdout.buffer.write(bz2.compress(sys.stdin.buffer.read()))';
  const options = { input, encoding: 'buffer', stripFinalNewline: false } as const;
  return Buffer.from((await execa('python3', ['-c', program], options)).stdout);
}

/** Returns a checksum in hexadecimal. */
export function hash(content: Buffer | string, algorithm = 'sha256'): string {
  return createHash(algorithm).update(content).digest('hex');
}

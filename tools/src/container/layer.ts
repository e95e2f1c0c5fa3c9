import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';

/**
 * GNU tar options for an archive that does not depend on dates, owners or the umask. Files are world-readable, because a container may run
 * with any uid.
 */
const alike = [
  ...['--format=gnu', '--sort=name', '--hard-dereference', '--mtime=@0'],
  ...['--owner=0', '--group=0', '--numeric-owner', '--mode=u=rwX,go=rX'],
];

/** Writes a folder's contents into a reproducible archive, for use as an image layer. */
export async function writeLayer(folder: string, archive: string): Promise<void> {
  await execa('tar', [...alike, '--create', '--file', archive, '--directory', folder, '.']);
}

/** The SHA-256 of a folder's reproducible archive. */
export async function digestFolder(folder: string): Promise<string> {
  const archive = execa('tar', [...alike, '--create', '--directory', folder, '.'], { buffer: false });
  const hash = createHash('sha256');
  await Promise.all([pipeline(archive.stdout, hash), archive]);
  return hash.digest('hex');
}

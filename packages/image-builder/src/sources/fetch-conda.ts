import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { childEnvironment } from '../child-environment.js';
import type { SourceVariant } from '../definition/source.js';
import type { FetchContext } from './obtain.js';
import { partName } from './part.js';
import { Unreachable } from './unreachable.js';

const run = promisify(execFile);

/** Time limit of one download, including the channel's index (ms). */
const downloadMs = 600_000;

/** Files in the home folder that configure proxies, channel mirrors and their logins. */
const userSettings = ['.condarc', '.mambarc', '.netrc'];

/**
 * Downloads the archive of one conda-forge build for linux-64, without its dependencies. With `--download-only` no script of the
 * package runs; the caller verifies the checksum. Throws {@link Unreachable} if micromamba is missing or fails.
 */
export async function fetchConda(
  variant: Extract<SourceVariant, { kind: 'conda' }>,
  { cacheDir, signal }: FetchContext,
): Promise<Buffer> {
  const { package: name, version, build } = variant;
  const work = resolve(cacheDir, partName(`conda-${variant.sha256.slice(0, 12)}-${randomUUID()}`));
  const packages = join(work, 'pkgs');
  await mkdir(packages, { recursive: true });
  try {
    // micromamba registers every prefix in ~/.conda, so it gets a temporary home with the user's settings.
    for (const file of userSettings.filter((one) => existsSync(join(homedir(), one))))
      await symlink(join(homedir(), file), join(work, file));
    // CONDA_PKGS_DIRS is a comma-separated list and the work folder's name has commas, so the path is relative.
    const own = { HOME: work, XDG_CACHE_HOME: work, CONDA_PKGS_DIRS: basename(packages) };
    const env = { ...childEnvironment('micromamba', process.env), ...own };
    // `--quiet` would also hide the errors.
    const args = [
      'create',
      '--yes',
      '--download-only',
      '--no-deps',
      '--override-channels',
      '--channel=conda-forge',
      '--platform=linux-64',
      `--root-prefix=${work}`,
      `--prefix=${join(work, 'unused')}`,
      `${name}=${version}=${build}`,
    ];
    await run('micromamba', args, { cwd: work, env, timeout: downloadMs, signal }).catch((cause: unknown) => {
      signal?.throwIfAborted();
      throw new Unreachable(`cannot download ${name} ${version} from conda-forge: ${reason(cause)}`, {
        cause,
      });
    });
    return await readArchive(packages, `${name}-${version}-${build}`);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/**
 * Reads the downloaded archive. It is searched recursively and in both formats, because the cache layout depends on micromamba's version
 * and the format on the package's age.
 */
async function readArchive(packages: string, id: string): Promise<Buffer> {
  const names = [`${id}.conda`, `${id}.tar.bz2`];
  const archive = (await readdir(packages, { recursive: true })).find((path) =>
    names.includes(basename(path)),
  );
  if (archive === undefined) throw new Unreachable(`micromamba did not download ${id}`);
  return readFile(join(packages, archive));
}

function reason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ('code' in error && error.code === 'ENOENT') return 'micromamba is not on the PATH; install it';
  if ('killed' in error && error.killed === true)
    return `micromamba did not finish within ${String(downloadMs / 1000)} s`;
  const lines = 'stderr' in error && typeof error.stderr === 'string' ? error.stderr.trim().split('\n') : [];
  // An error's own line is often generic ("Could not solve for environment specs"), and its cause follows in the next two.
  const first = lines.findIndex((line) => /^(error|critical) /.test(line));
  const quoted = first === -1 ? lines.slice(-3) : lines.slice(first, first + 3);
  return `micromamba failed (${quoted.join(' ').replaceAll(/\s+/g, ' ').trim() || 'no output'})`;
}

import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { mkdir, readdir, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { installFolder } from './install-folder.js';
import { findOnPath } from './on-path.js';
import type { Machine } from './probe.js';

/** One build of a conda-forge package for linux-64 that runs without its dependencies and from any folder. */
export interface CondaPackage {
  readonly name: string;
  readonly version: string;
  readonly build: string;
  /** SHA-256 of the `.conda` archive, as `micromamba search --json` shows it. */
  readonly sha256: string;
}

/** Time limit of one download (ms). The AWS provider unpacks to 1.1 GB, and the network may be slow. */
const downloadMs = 900_000;

const idOf = ({ name, version, build }: CondaPackage): string => `${name}-${version}-${build}`;

/** The folder with the package's files. It exists only after a complete and verified installation. */
export function condaFolder({ stateDir }: Pick<Machine, 'stateDir'>, pinned: CondaPackage): string {
  return join(stateDir, 'conda-forge', idOf(pinned));
}

/** The path of `micromamba`, if this machine may install the pinned builds with it. Changes nothing. */
export async function findMicromamba(machine: Machine): Promise<string | undefined> {
  if (machine.offline || machine.platform !== 'linux' || machine.arch !== 'x64') return undefined;
  return findOnPath(machine, 'micromamba');
}

/** Installs a package into {@link condaFolder}. Throws if micromamba fails or the archive has another SHA-256 than the pinned one. */
export async function installFromCondaForge(
  machine: Machine,
  micromamba: string,
  pinned: CondaPackage,
): Promise<void> {
  await installFolder(condaFolder(machine, pinned), async (work) => {
    const archive = await downloadPackage(machine, micromamba, pinned, work);
    const actual = await hashFile(archive);
    if (actual !== pinned.sha256)
      throw new Error(
        `${basename(archive)} has SHA-256 ${actual}, expected ${pinned.sha256}: it was not installed`,
      );
    return join(dirname(archive), idOf(pinned));
  });
}

/**
 * Returns the path of the archive, which micromamba unpacks beside it. With `--download-only` no script of the unverified package
 * runs.
 */
async function downloadPackage(
  { env }: Machine,
  micromamba: string,
  pinned: CondaPackage,
  work: string,
): Promise<string> {
  const cache = join(work, 'pkgs');
  await mkdir(cache, { recursive: true });
  // micromamba registers every prefix in ~/.conda, so it gets a home of its own, with the user's proxies and channel mirrors.
  for (const file of ['.condarc', '.mambarc', '.netrc']) {
    const original = join(env['HOME'] ?? homedir(), file);
    if (existsSync(original)) await symlink(original, join(work, file));
  }
  const args = [
    'create',
    '--yes',
    '--quiet',
    '--download-only',
    '--no-deps',
    '--override-channels',
    '--channel=conda-forge',
    `--root-prefix=${work}`,
    `--prefix=${join(work, 'unused')}`,
    `${pinned.name}=${pinned.version}=${pinned.build}`,
  ];
  await execa(micromamba, args, {
    env: { ...env, CONDA_PKGS_DIRS: cache, HOME: work, XDG_CACHE_HOME: work },
    extendEnv: false,
    stdin: 'ignore',
    timeout: downloadMs,
  });
  // Search the cache recursively for the archive, because the cache's layout depends on the version of micromamba.
  const name = `${idOf(pinned)}.conda`;
  const archive = (await readdir(cache, { recursive: true })).find((path) => basename(path) === name);
  if (archive === undefined) throw new Error(`micromamba did not download ${name}`);
  return join(cache, archive);
}

async function hashFile(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}

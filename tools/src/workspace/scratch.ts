import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { glob } from 'tinyglobby';
import { listFiles } from './list-files.js';
import { matchInProjects } from '../catalogue/match-in-projects.js';

const root = resolve(import.meta.dirname, '../../..');

/** A temporary copy of this repository with its own git history, for testing violations and changes. */
export interface ScratchWorkspace extends AsyncDisposable {
  readonly root: string;
  write(path: string, text: string): Promise<void>;
  read(path: string): Promise<string>;
  remove(path: string): Promise<void>;
  /** Edits a JSON file through a function that mutates its parsed contents. */
  edit(path: string, change: (json: Record<string, unknown>) => void): Promise<void>;
  commit(message: string): Promise<void>;
  /** Runs one of the workspace's programs in a folder (default: the root), and returns its output. */
  run(program: string, args: readonly string[], inside?: string): Promise<Answer>;
}

/** The exit code and output of a command. */
interface Answer {
  readonly exitCode: number;
  /** Standard output alone, for `--json`. */
  readonly stdout: string;
  /** Both streams, in the order they were printed. */
  readonly all: string;
}

/**
 * Copies the files that git tracks or would track. node_modules is hard-linked, which takes seconds instead of a minute. `built` also
 * copies each `dist`, so that only changed sources are recompiled.
 */
export async function createScratchWorkspace({ built = false } = {}): Promise<ScratchWorkspace> {
  // Stay on the file system of node_modules, because hard links cannot cross file systems.
  const parent = join(root, '.moult', 'scratch');
  await mkdir(parent, { recursive: true });
  const folder = await mkdtemp(join(parent, 'workspace-'));
  try {
    return await fill(folder, built);
  } catch (error) {
    await removeFolder(folder);
    throw error;
  }
}

async function fill(folder: string, built: boolean): Promise<ScratchWorkspace> {
  if (built) await copyFolders(matchInProjects('dist/'), ['-a'], folder);
  await copyRepository(folder);
  // Link the projects' own node_modules too, because npm installs a package there if the root has another version of it.
  await copyFolders(['node_modules/', ...matchInProjects('node_modules/')], ['-al'], folder);
  // Replace the hard link to `.package-lock.json` with a copy. npm rewrites this file in place, which would also change the original
  // checkout's.
  const installed = 'node_modules/.package-lock.json';
  await rm(join(folder, installed));
  await cp(join(root, installed), join(folder, installed), { preserveTimestamps: true });
  const scratch = open(folder);
  await execa('git', ['init', '--quiet', '--initial-branch=main'], { cwd: folder, env: plainGit });
  await scratch.commit('chore: start');
  return scratch;
}

async function copyRepository(folder: string): Promise<void> {
  const paths = await listFiles(root);
  // Preserve timestamps, because the compiler uses them to detect changes.
  await execa('xargs', ['-0', 'cp', '-a', '--parents', '-t', folder], { cwd: root, input: paths.join('\0') });
}

/** Cache folders that are not copied, because concurrent tests create and remove files in them, and `cp` fails on a file that disappears. */
const caches = /^\.(cache|vite|experimental-vitest-cache)/;

/** Copies the folders that match, with these options of `cp`. */
async function copyFolders(patterns: string[], options: readonly string[], folder: string): Promise<void> {
  const found = await glob(patterns, { cwd: root, onlyDirectories: true, expandDirectories: false });
  for (const path of found) {
    await mkdir(join(folder, path), { recursive: true });
    const names = (await readdir(join(root, path))).filter((name) => !caches.test(name));
    const sources = names.map((name) => join(root, path, name));
    if (sources.length > 0) await execa('cp', [...options, ...sources, join(folder, path)]);
  }
}

/** Isolates a scratch repository from the user's git settings, such as signing and hooks. */
export const plainGit: Readonly<Record<string, string>> = {
  GIT_CONFIG_GLOBAL: '/dev/null',
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_AUTHOR_NAME: 'scratch',
  GIT_AUTHOR_EMAIL: 'scratch@example.invalid',
  GIT_COMMITTER_NAME: 'scratch',
  GIT_COMMITTER_EMAIL: 'scratch@example.invalid',
};

/** For a folder the size of node_modules, `rm` is several times faster than Node.js. */
async function removeFolder(folder: string): Promise<void> {
  await execa('rm', ['-rf', folder]);
}

function open(folder: string): ScratchWorkspace {
  const at = (path: string): string => join(folder, path);
  const run: ScratchWorkspace['run'] = async (program, args, inside = '.') => {
    const result = await execa(program, args, {
      cwd: at(inside),
      preferLocal: true,
      localDir: folder,
      env: { ...plainGit, NX_WORKSPACE_ROOT_PATH: folder, FORCE_COLOR: '0' },
      all: true,
      reject: false,
      stdin: 'ignore',
      timeout: 300_000,
    });
    return { exitCode: result.exitCode ?? 1, stdout: result.stdout, all: result.all };
  };
  const write: ScratchWorkspace['write'] = async (path, text) => {
    await mkdir(dirname(at(path)), { recursive: true });
    await writeFile(at(path), text);
  };
  const read: ScratchWorkspace['read'] = (path) => readFile(at(path), 'utf8');
  return {
    root: folder,
    run,
    write,
    read,
    remove: (path) => rm(at(path)),
    edit: async (path, change) => {
      const json = JSON.parse(await read(path)) as Record<string, unknown>;
      change(json);
      await write(path, `${JSON.stringify(json, null, 2)}\n`);
    },
    commit: async (message) => {
      await execa('git', ['add', '--all'], { cwd: folder, env: plainGit });
      await execa('git', ['commit', '--quiet', '--message', message], { cwd: folder, env: plainGit });
    },
    [Symbol.asyncDispose]: () => removeFolder(folder),
  };
}

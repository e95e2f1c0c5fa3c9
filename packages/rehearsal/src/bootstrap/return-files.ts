import { spawn, spawnSync } from 'node:child_process';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { findCacheFolder } from '@moult/operator/internal/provider-cache';
import type { Machine } from './probe.js';

/** Folders in the user's home that npm, Terraform, Go, Chromium and the other programs of a rehearsal or a test may write to. */
const homeFolders = [
  '.aws',
  '.cache',
  '.config',
  '.docker',
  '.gnupg',
  '.m2',
  '.npm',
  '.pki',
  '.terraform.d',
  'go',
];

/** Folders whose older files are returned too: npm starts before this process, and released versions left `.moult` to root. */
const wholeFolders = ['.moult', '.npm', 'node_modules'];

/** Under sudo, gives the invoking user the files that this process writes below `paths` and in the home, even if it is killed. */
export function returnFilesOnExit(
  { isRoot, env }: Pick<Machine, 'isRoot' | 'env'>,
  paths: readonly string[],
): void {
  const { SUDO_UID: uid = '', SUDO_GID: gid = '', HOME: home = '/root' } = env;
  if (!isRoot || !/^[1-9]\d*:\d+$/.test(`${uid}:${gid}`)) return;
  const written = [...paths, findCacheFolder(env), ...homeFolders.map((name) => join(home, name))];
  const returned = written.map(findTopmostWritten).filter((path) => belongsToUser(path, Number(uid)));
  if (returned.length === 0) return;
  const isWritten = ['-newerct', `@${String(performance.timeOrigin / 1000)}`];
  for (const name of wholeFolders) isWritten.push('-o', '-name', name, '-o', '-path', `*/${name}/*`);
  // Neither program follows symbolic links, and `find` stays out of mounted volumes.
  const chown = ['-exec', 'chown', '-h', `${uid}:${gid}`, '{}', '+'];
  const args = [...returned, '-xdev', '-user', '0', '(', ...isWritten, ')', ...chown];
  // The watchdog's input closes however this process dies. After a normal exit it would be too late for the user's next command.
  const watchdog = spawn('/bin/sh', ['-c', 'read -r _; exec find "$@"', 'return-files', ...args], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  watchdog.unref();
  process.once('exit', () => {
    spawnSync('find', args, { stdio: 'ignore' });
    watchdog.kill();
  });
}

/** Whether a path is older than this process, which may already have cached a compiled definition. */
function existedAtStart(path: string): boolean {
  return existsSync(path) && statSync(path).birthtimeMs < performance.timeOrigin;
}

/** The real path if it existed, or else the outermost folder that is created for it. */
function findTopmostWritten(path: string): string {
  if (existedAtStart(path)) return realpathSync(path);
  const parent = dirname(path);
  return parent === path || existedAtStart(parent) ? resolve(path) : findTopmostWritten(parent);
}

/** Safety rule: a folder of the system or of root, such as a clone in /opt, keeps its owner. */
function belongsToUser(path: string, uid: number): boolean {
  const parent = statSync(dirname(path));
  const isParentWorldWritable = (parent.mode & 0o002) !== 0;
  if (!existedAtStart(path)) return parent.uid === uid || isParentWorldWritable;
  return statSync(path).uid === uid || (parent.uid === uid && wholeFolders.includes(basename(path)));
}

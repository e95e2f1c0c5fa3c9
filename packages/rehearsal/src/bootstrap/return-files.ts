import { spawn, spawnSync } from 'node:child_process';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { findCacheFolder } from '@moult/operator/provider-cache';
import type { Machine } from './probe.js';

/** Folders in the user's home that npm, Terraform and the other programs of a rehearsal may write to. */
const homeFolders = ['.aws', '.docker', '.gnupg', '.m2', '.npm', '.terraform.d'];

/** Under sudo, gives root's files below `paths` and in the caches to the invoking user when this process ends, even by SIGKILL. */
export function returnFilesOnExit(
  { isRoot, env }: Pick<Machine, 'isRoot' | 'env'>,
  paths: readonly string[],
): void {
  const { SUDO_UID: uid = '', SUDO_GID: gid = '', HOME: home = '/root' } = env;
  if (!isRoot || !/^[1-9]\d*:\d+$/.test(`${uid}:${gid}`)) return;
  const written = [...paths, findCacheFolder(env), ...homeFolders.map((name) => join(home, name))];
  const returned = written.map(findTopmostWritten).filter((path) => belongsToUser(path, Number(uid)));
  if (returned.length === 0) return;
  // Neither program follows symbolic links, and `find` stays out of mounted volumes.
  const args = [...returned, '-xdev', '-user', '0', '-exec', 'chown', '-h', `${uid}:${gid}`, '{}', '+'];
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

/** The real path if it exists, or else the outermost folder that will be created for it. */
function findTopmostWritten(path: string): string {
  if (existsSync(path)) return realpathSync(path);
  return existsSync(dirname(path)) ? resolve(path) : findTopmostWritten(dirname(path));
}

/** Safety rule: a folder of the system or of root, such as a clone in /opt, keeps its owner. */
function belongsToUser(path: string, uid: number): boolean {
  const parent = statSync(dirname(path));
  if (parent.uid === uid) return true;
  const isWorldWritable = (parent.mode & 0o002) !== 0;
  return existsSync(path) ? statSync(path).uid === uid : isWorldWritable;
}

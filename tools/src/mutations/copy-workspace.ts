import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readlinkSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** The npm scope of the workspace's own packages. */
const workspaceScope = '@moult';

/**
 * Copies every file that Git does not ignore, including uncommitted changes, into the empty folder `copy`. Installed
 * dependencies are linked instead of copied. Workspace packages resolve to their copies.
 */
export function copyWorkspace(root: string, copy: string): void {
  const listing = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  // Skip files that no longer exist, because Git also lists those whose deletion is not staged yet.
  const files = listing.split('\0').filter((file) => file !== '' && existsSync(join(root, file)));
  for (const file of files) {
    mkdirSync(dirname(join(copy, file)), { recursive: true });
    copyFileSync(join(root, file), join(copy, file));
  }
  for (const manifest of files.filter((file) => basename(file) === 'package.json')) {
    const modules = join(dirname(manifest), 'node_modules');
    if (existsSync(join(root, modules))) linkModules(join(root, modules), join(copy, modules));
  }
}

function linkModules(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  // Do not link the hidden entries of node_modules. They are caches, and the workspace copy would write to the originals.
  for (const name of readdirSync(from).filter((entry) => !entry.startsWith('.'))) {
    if (name === workspaceScope) copyLinks(join(from, name), join(to, name));
    else symlinkSync(join(from, name), join(to, name));
  }
}

/** npm links workspace packages by relative paths, so the same links point into the copy. */
function copyLinks(from: string, to: string): void {
  mkdirSync(to);
  for (const name of readdirSync(from)) symlinkSync(readlinkSync(join(from, name)), join(to, name));
}

// Runs before anything is installed, so it is plain JavaScript without imports from npm. It checks Node.js, installs the npm packages, and
// then runs the bootstrap of packages/rehearsal, which finds or installs the rest.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));

requireNode();
installPackages();
// Unit tests need only the npm packages, and the other npm scripts install their own prerequisites.
if (process.argv.includes('--packages-only')) process.exit(0);
const rest = spawnSync(
  process.execPath,
  [
    '--conditions=@moult/source',
    '--import',
    'tsx',
    join(root, 'packages/rehearsal/src/bootstrap/main.ts'),
    ...process.argv.slice(2),
  ],
  { cwd: root, stdio: 'inherit' },
);
process.exit(rest.status ?? 1);

/** Exits unless the Node.js version is one that `engines` in package.json allows. */
function requireNode() {
  if (Number.parseInt(process.versions.node, 10) >= 26) return;
  stop(
    `Node.js ${process.versions.node} is not supported: Moult needs 26 or newer.`,
    'nvm install 26   (or any installer from nodejs.org)',
  );
}

/** Runs `npm ci` unless a complete installation exists. An interrupted one is repeated. */
function installPackages() {
  if (isInstalled()) return;
  console.error('npm packages: installing from package-lock.json …');
  const npm = spawnSync('npm', ['ci', '--no-audit', '--no-fund'], { cwd: root, stdio: ['ignore', 2, 2] });
  if (npm.error)
    stop('npm is not on the PATH.', 'install Node.js together with npm, then run the command again');
  if (npm.status !== 0) stop('npm ci failed; see its output above.', 'npm ci');
}

/** Compares the lock file with npm's list of installed packages, which npm writes last. Optional packages for other platforms may be absent. */
function isInstalled() {
  const installed = join(root, 'node_modules/.package-lock.json');
  if (!existsSync(installed)) return false;
  const here = JSON.parse(readFileSync(installed, 'utf8')).packages;
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  return Object.entries(packages).every(
    ([path, { version, integrity, link, optional }]) =>
      !path.includes('node_modules/') ||
      (optional && !(path in here)) ||
      // Require the entry itself, because a workspace package has no version or checksum, and two undefined values would compare as equal.
      (path in here &&
        here[path].version === version &&
        here[path].integrity === integrity &&
        here[path].link === link),
  );
}

/** @param {string} sentence @param {string} next */
function stop(sentence, next) {
  console.error(`\nbootstrap: ${sentence}\n  next: ${next}`);
  process.exit(1);
}

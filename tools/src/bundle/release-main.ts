// Bundles one release for tools/run-bundled.mjs. Arguments: the project's folder, and the index file to write.
import { mkdir, mkdtemp, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { glob } from 'tinyglobby';
import { writeBundle } from './bundle.js';

/** A running command loads parts of its bundle lazily, so a bundle is kept for this long after its last use (ms). */
const keptMs = 7 * 24 * 3_600_000;

const root = resolve(import.meta.dirname, '../../..');
const [project = '', index = ''] = process.argv.slice(2);
const bundles = dirname(index);
const startedAt = Date.now();

await mkdir(bundles, { recursive: true });
for (const name of await readdir(bundles)) {
  const path = join(bundles, name);
  const isExpired = await stat(path).then(
    ({ mtimeMs }) => startedAt - mtimeMs > keptMs,
    () => false,
  );
  if (isExpired) await rm(path, { recursive: true, force: true });
}

const folder = await mkdtemp(join(bundles, 'bundle-'));
const main = `${project}/src/main`;
const manifests = await glob(['infra/*/package.json', 'infra/examples/releases/*/package.json'], {
  cwd: root,
});
const sources = await writeBundle(folder, {
  programs: {
    [main]: `${main}.ts`,
    'packages/aws/dist/calls/login-process': 'packages/aws/src/calls/login-process.ts',
  },
  files: [],
  manifests: manifests.map((path) => dirname(path)),
});

const watched = [...sources, ...manifests, 'node_modules/.package-lock.json'];
const inputs: Record<string, number> = {};
for (const path of watched) {
  const { mtimeMs } = await stat(join(root, path));
  // Record a modification time of 0 for a file that changed during the build. It may have been bundled in its old state, and 0 forces a
  // rebuild.
  inputs[path] = mtimeMs < startedAt ? mtimeMs : 0;
}
await writeFile(
  join(folder, 'index.json'),
  JSON.stringify({ folder, main: join(folder, `${main}.js`), inputs }),
);
await rename(join(folder, 'index.json'), index);

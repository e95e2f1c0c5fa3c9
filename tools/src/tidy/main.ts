import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { listFiles } from '../workspace/list-files.js';
import { evidence } from './evidence.js';
import { folderCircles } from './folder-circles.js';
import { links } from './links.js';
import { manifests } from './manifests.js';
import { oneMechanism } from './one-mechanism.js';
import { places } from './places.js';
import { publicExports } from './public-exports.js';
import { rootCommands } from './root-commands.js';
import type { SourceFile } from './rule.js';
import { serviceFolders } from './service-folders.js';
import { serviceNames } from './service-names.js';
import { sizes } from './sizes.js';

const root = resolve(process.argv[2] ?? join(import.meta.dirname, '../../..'));

/** No rule reads binary files, but they are listed because documents link to them. */
const binary = /\.(png|ico|gz)$/;

const files = await readRepository(root);
const rules = [
  sizes,
  links,
  evidence,
  manifests,
  publicExports,
  folderCircles,
  serviceNames,
  oneMechanism,
  rootCommands,
  serviceFolders,
  places(root),
];
const violations = rules.flatMap((rule) => rule(files));
for (const { path, line, message } of violations) {
  process.stderr.write(`${path}:${String(line)}  ${message}\n`);
}
process.stderr.write(`tidy: ${String(files.length)} files, ${String(violations.length)} violations\n`);
process.exitCode = violations.length > 0 ? 1 : 0;

async function readRepository(folder: string): Promise<SourceFile[]> {
  const paths = await listFiles(folder);
  const read = paths.map(async (path) => ({
    path,
    text: await readFile(join(folder, path), 'utf8').then(
      (text) => (binary.test(path) ? '' : text),
      () => undefined,
    ),
  }));
  // Git also lists links to folders, which cannot be read.
  return (await Promise.all(read)).flatMap(({ path, text }) => (text === undefined ? [] : [{ path, text }]));
}

// Updates the files that are derived from the manifests. Usage: main.ts [workspace root]
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { findStaleFiles } from './generate.js';

const root = resolve(process.argv[2] ?? join(import.meta.dirname, '../../..'));
for (const [path, text] of await findStaleFiles(root)) {
  await writeFile(join(root, path), text);
  process.stderr.write(`updated ${path}${path.endsWith('/package.json') ? '; run npm install' : ''}\n`);
}

import { join } from 'node:path';
import { buildSite, listRepositoryFiles } from './build.js';
import { readPublicPackages } from './packages.js';
import { serveFolder } from './serve.js';

const root = join(import.meta.dirname, '../../..');
const site = join(root, 'packages/site/dist');

const files = await listRepositoryFiles(root);
await buildSite({ root, site, files, packages: await readPublicPackages(root, files) });
if (process.argv[2] === 'serve') {
  const port = Number(process.env['PORT'] ?? '4400');
  await serveFolder(site, port);
  process.stdout.write(`Serving http://127.0.0.1:${port}/ until Ctrl-C\n`);
}

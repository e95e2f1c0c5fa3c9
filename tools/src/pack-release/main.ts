// Packs every public package with its checksum. Usage: main.ts FOLDER
import { join, resolve } from 'node:path';
import { packPublic } from '../release/pack-public.js';
import { listPublicFolders } from '../release/public-folders.js';

const root = resolve(import.meta.dirname, '../../..');
const [into = 'packed'] = process.argv.slice(2);
const folders = await listPublicFolders(root);
const names = await packPublic(
  folders.map((folder) => join(root, folder)),
  into,
);
process.stderr.write(`${names.join('\n')}\n`);

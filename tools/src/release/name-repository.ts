import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listPublicFolders } from './public-folders.js';

/**
 * Adds the `repository` field, which npm provenance requires, to every public package, and returns their folders. The URL is known only at
 * publication, so it is not committed.
 */
export async function nameRepository(root: string, url: string): Promise<string[]> {
  const folders = await listPublicFolders(root);
  for (const directory of folders) {
    const path = join(root, directory, 'package.json');
    const manifest = JSON.parse(await readFile(path, 'utf8')) as object;
    const repository = { type: 'git', url, directory };
    await writeFile(path, `${JSON.stringify({ ...manifest, repository }, null, 2)}\n`);
  }
  return folders;
}

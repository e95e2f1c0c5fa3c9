import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { glob } from 'tinyglobby';
import { z } from 'zod';
import { matchInProjects } from '../catalogue/match-in-projects.js';

const publicManifest = z.object({
  nx: z.object({ tags: z.array(z.string()).refine((tags) => tags.includes('public')) }),
});

/** The sorted folders of all published packages, relative to the workspace. */
export async function listPublicFolders(root: string): Promise<string[]> {
  const manifests = await glob(matchInProjects('package.json'), { cwd: root });
  const folders = manifests.sort().map(async (path) => {
    const manifest: unknown = JSON.parse(await readFile(join(root, path), 'utf8'));
    return publicManifest.safeParse(manifest).success ? [dirname(path)] : [];
  });
  return (await Promise.all(folders)).flat();
}

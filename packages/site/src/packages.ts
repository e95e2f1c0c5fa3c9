import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path/posix';
import { z } from 'zod';

const manifestSchema = z.object({
  name: z.string(),
  description: z.string(),
  exports: z.record(z.string(), z.unknown()),
  nx: z.object({ tags: z.array(z.string()).refine((tags) => tags.includes('public')) }),
});
const sourceSchema = z.object({ '@moult/source': z.string() });

/** A published package and its entry points. */
export interface PublicPackage {
  readonly name: string;
  readonly description: string;
  /** Path of its folder in the repository. */
  readonly folder: string;
  /** Its public import paths, each with its source file. */
  readonly imports: readonly { readonly name: string; readonly file: string }[];
}

/** Reads the manifests of all public packages (Nx tag `public`) among the repository's files. */
export async function readPublicPackages(root: string, files: readonly string[]): Promise<PublicPackage[]> {
  const manifests = files.filter((path) =>
    /^(images|infra(\/examples\/releases)?|packages)\/[^/]+\/package\.json$/.test(path),
  );
  const read = manifests.map(async (path): Promise<PublicPackage[]> => {
    const manifest = manifestSchema.safeParse(JSON.parse(await readFile(join(root, path), 'utf8')));
    if (!manifest.success) return [];
    const { name, description, exports } = manifest.data;
    const folder = dirname(path);
    const imports = Object.entries(exports).flatMap(([subpath, condition]) => {
      const source = sourceSchema.safeParse(condition).data?.['@moult/source'];
      if (source === undefined || subpath.startsWith('./internal')) return [];
      return [{ name: join(name, subpath), file: join(folder, source) }];
    });
    return [{ name, description, folder, imports }];
  });
  return (await Promise.all(read)).flat();
}

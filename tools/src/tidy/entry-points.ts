import { dirname, join } from 'node:path/posix';
import { z } from 'zod';
import type { SourceFile } from './rule.js';
import { type ExportedName, listExports } from './exported-names.js';

/** An import path of a published package. */
export interface EntryPoint {
  /** The import path, such as `@moult/cli/program`. */
  readonly specifier: string;
  /** The path of the package's README. */
  readonly readme: string;
  readonly exports: readonly ExportedName[];
  /** The names that the README lists under "Public API". Undefined if it does not list this import path. */
  readonly documented: readonly string[] | undefined;
}

const manifestSchema = z.object({
  name: z.string(),
  nx: z.object({ tags: z.array(z.string()).refine((tags) => tags.includes('public')) }),
  exports: z.record(z.string(), z.unknown()),
});
const sourceSchema = z.object({ '@moult/source': z.string() });

/** Lists the import paths of the published packages (Nx tag `public`) among the files of a checkout. */
export function listEntryPoints(files: readonly SourceFile[]): readonly EntryPoint[] {
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  return files
    .filter(({ path }) => path.endsWith('/package.json'))
    .flatMap(({ path, text }) => {
      const manifest = manifestSchema.safeParse(JSON.parse(text)).data;
      if (manifest === undefined) return [];
      const readme = join(dirname(path), 'README.md');
      return Object.entries(manifest.exports).flatMap(([subpath, conditions]) => {
        const source = sourceSchema.safeParse(conditions).data?.['@moult/source'];
        if (source === undefined) return [];
        const specifier = join(manifest.name, subpath);
        const exports = listExports(texts.get(join(dirname(path), source)) ?? '');
        const documented = findDocumentedNames(texts.get(readme) ?? '', specifier, exports);
        return [{ specifier, readme, exports, documented }];
      });
    });
}

/** "Public API" has one list item per import path, with its names, `all exports`, or `all exports except` some names. */
function findDocumentedNames(
  readme: string,
  specifier: string,
  exports: readonly ExportedName[],
): readonly string[] | undefined {
  const section = readme.split(/^## /m).find((text) => text.startsWith('Public API\n')) ?? '';
  const item = section.split('\n').find((line) => line.startsWith(`- \`${specifier}\`: `));
  if (item === undefined) return undefined;
  const listed: readonly string[] = item.match(/(?<=`)\w+(?=`)/g) ?? [];
  if (!item.includes(': all exports')) return listed;
  return exports.map(({ name }) => name).filter((name) => !listed.includes(name));
}

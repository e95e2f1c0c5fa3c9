import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Licences that allow bundling if their text is included. */
const permissive =
  /^\(?(0BSD|Apache-2\.0|BlueOak-1\.0\.0|BSD-[23]-Clause|ISC|MIT|MPL-2\.0|Public Domain|Unlicense)\b/;

/** The licence texts of all packages that `modules` (paths from `root`) belong to. Rejects if a licence is not permissive. */
export async function collectLicences(root: string, modules: readonly string[]): Promise<string> {
  const folders = new Set(
    modules.flatMap((path) => /^[^:]*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
  );
  const texts = [...folders].sort().map(async (folder) => {
    const manifest = JSON.parse(await readFile(join(root, folder, 'package.json'), 'utf8')) as Manifest;
    const licence = manifest.license ?? manifest.licenses?.[0]?.type ?? 'none';
    if (!permissive.test(licence))
      throw new Error(`${folder} has the licence ${licence}: it cannot be bundled.`);
    const names = (await readdir(join(root, folder)))
      .filter((name) => /^(licen[cs]e|notice|copying)/i.test(name))
      .sort();
    const own = names.map((name) => readFile(join(root, folder, name), 'utf8'));
    return [`${manifest.name} ${manifest.version} (${licence})`, ...(await Promise.all(own))]
      .join('\n\n')
      .trim();
  });
  return `${[...new Set(await Promise.all(texts))].join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  /** The legacy form of `license`. */
  readonly licenses?: readonly { readonly type: string }[];
}

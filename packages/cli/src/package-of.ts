import { readFileSync } from 'node:fs';

/**
 * Name and version of the package that a module belongs to; `nx release` writes them, and no source repeats them.
 * @throws {Error} naming the manifest when one of them is missing.
 */
export function packageOf(moduleUrl: string): { readonly name: string; readonly version: string } {
  const manifest = new URL('../package.json', moduleUrl);
  // Without a schema, whose library takes longer to load than everything else that a help text needs.
  const { name, version } = JSON.parse(readFileSync(manifest, 'utf8')) as Readonly<Record<string, unknown>>;
  if (typeof name === 'string' && typeof version === 'string') return { name, version };
  throw new Error(`${manifest.href} has no name and version`);
}

import { readFileSync } from 'node:fs';

/**
 * Reads the name and version of a module's package from its manifest, which `nx release` maintains.
 * @throws {Error} naming the manifest if either is missing.
 */
export function packageOf(moduleUrl: string): { readonly name: string; readonly version: string } {
  const manifest = new URL('../package.json', moduleUrl);
  // Validated by hand, because zod takes longer to load than everything else that `--help` needs.
  const { name, version } = JSON.parse(readFileSync(manifest, 'utf8')) as Readonly<Record<string, unknown>>;
  if (typeof name === 'string' && typeof version === 'string') return { name, version };
  throw new Error(`${manifest.href} has no name and version`);
}

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The umbrella package. Its binary has all of Moult's commands and, like this package's, is called `moult`. */
const umbrellaPackage = '@moult/moult';

/** The commands that this package always handles itself. */
const own = ['image', 'report', 'adopt', 'service', 'snapshot', 'cluster'];

interface UmbrellaPackage {
  readonly programs: readonly { readonly name: string }[];
}

/**
 * Passes a command that belongs to `@moult/moult` on to that package, and returns whether it did. This is needed because npm links only one
 * `moult` binary if both packages are installed. `from` is the entry module.
 */
export async function delegateCommand(first: string | undefined, from: string): Promise<boolean> {
  if (first !== undefined && own.includes(first)) return false;
  const folder = folderOf(from);
  if (folder === null) return false;
  const load = (name: string): Promise<unknown> =>
    import(pathToFileURL(join(folder, 'dist', name)).href) as Promise<unknown>;
  if (first !== undefined && !first.startsWith('-')) {
    const { programs } = (await load('programs.js')) as UmbrellaPackage;
    if (!programs.some(({ name }) => name === first)) return false;
  }
  await load('main.js');
  return true;
}

/** Returns the folder of `@moult/moult`; null if that package is not installed, or not built in a checkout. */
function folderOf(from: string): string | null {
  try {
    const folder = dirname(createRequire(from).resolve(`${umbrellaPackage}/package.json`));
    return existsSync(join(folder, 'dist/main.js')) ? folder : null;
  } catch {
    return null;
  }
}

import { basename, dirname, join } from 'node:path';

/** Absolute folders, by the path prefix that a definition uses for them. */
export type Folders = Readonly<Record<string, string>>;

/** The location of a definition's file: in one of `folders` if its path starts with that prefix, otherwise relative to `folder`. Pure. */
export function locate(path: string, folder: string, folders: Folders = {}): string {
  const mapped = Object.entries(folders).find(([prefix]) => path.startsWith(`${prefix}/`));
  return mapped === undefined ? join(folder, path) : join(mapped[1], path.slice(mapped[0].length));
}

/** The folder with a recipe's scripts, from the `import.meta.dirname` of its module: `PACKAGE/NAME`, or `PACKAGE/dist/NAME` once compiled. Pure. */
export function recipeFolder(moduleFolder: string): string {
  const parent = dirname(moduleFolder);
  return basename(parent) === 'dist' ? join(dirname(parent), basename(moduleFolder)) : moduleFolder;
}

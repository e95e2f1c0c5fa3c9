import { basename, dirname, join } from 'node:path';

/** Maps a path prefix in an image definition to the absolute folder that it stands for. */
export type Folders = Readonly<Record<string, string>>;

/** The location of a definition's file: in one of `folders` if its path starts with that prefix, otherwise relative to `folder`. Pure. */
export function locate(path: string, folder: string, folders: Folders = {}): string {
  const mapped = Object.entries(folders).find(([prefix]) => path.startsWith(`${prefix}/`));
  return mapped === undefined ? join(folder, path) : join(mapped[1], path.slice(mapped[0].length));
}

/**
 * The folder with the scripts of a service's image, given the `import.meta.dirname` of the module that defines it: `PACKAGE/NAME`, or
 * `PACKAGE/dist/NAME` once compiled. Pure.
 */
export function recipeFolder(moduleFolder: string): string {
  const parent = dirname(moduleFolder);
  return basename(parent) === 'dist' ? join(dirname(parent), basename(moduleFolder)) : moduleFolder;
}

import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** Finds the nearest folder with a `moult.config.ts`, from `start` up to the root of its Git repository. Returns `start` if there is none. */
export function findProjectFolder(
  start: string = process.cwd(),
  owner: (path: string) => number = (path) => statSync(path).uid,
): string {
  for (let folder = resolve(start); ; folder = dirname(folder)) {
    const file = join(folder, 'moult.config.ts');
    // Safety rule: the file is executed, so one that another user has placed in a shared parent folder is ignored.
    if (existsSync(file)) return [owner(start), process.getuid?.()].includes(owner(file)) ? folder : start;
    if (existsSync(join(folder, '.git')) || dirname(folder) === folder) return start;
  }
}

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A folder with one of these entries is the user's own. `MOULT_HOME` may name such a folder. */
const projectEntries = ['.git', 'package.json', 'moult.config.ts'];

/**
 * Creates a folder that Git ignores, in every clone, by giving it a `.gitignore` that also covers itself. A project's folder is never
 * hidden, and a `.gitignore` with other rules is never changed: `inner`, the part that the caller writes to, is then ignored instead.
 * Returns the ignored folder, or null if there is none. Throws if the file system refuses.
 */
export function ignoreFolder(folder: string, inner?: string): string | null {
  if (tryIgnore(folder)) return folder;
  return inner !== undefined && tryIgnore(inner) ? inner : null;
}

function tryIgnore(folder: string): boolean {
  if (projectEntries.some((name) => existsSync(join(folder, name)))) return false;
  const file = join(folder, '.gitignore');
  const rules = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (rules !== '') return /^\*\r?$/m.test(rules);
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, '*\n');
  return true;
}

import { join } from 'node:path';
import { shellWord } from '../render/shell-word.js';
import type { ClientSettings } from '@moult/service';

/** Settings as lines that a POSIX shell reads. A secret is in none of them, only the path of its file. Pure. */
export function shellLines(
  { variables }: Pick<ClientSettings, 'variables'>,
  folder: string,
): readonly string[] {
  const lines = Object.entries(variables).flatMap(([name, value]) => {
    if (value === null) return [];
    if (typeof value === 'string') return [`export ${name}=${shellWord(value)}`];
    const path = shellWord(join(folder, value.file));
    return [`export ${name}=${value.as === 'path' ? path : `"$(cat ${path})"`}`];
  });
  const unset = Object.entries(variables).flatMap(([name, value]) => (value === null ? [name] : []));
  return [...lines, ...(unset.length === 0 ? [] : [`unset ${unset.join(' ')}`])];
}

/** The same as the variables of a program that is started; undefined are those that it must not have. Pure. */
export function programVariables(
  { variables, files }: ClientSettings,
  folder: string,
): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(
    Object.entries(variables).map(([name, value]) => {
      if (value === null) return [name, undefined];
      if (typeof value === 'string') return [name, value];
      return [name, value.as === 'path' ? join(folder, value.file) : files[value.file]];
    }),
  );
}

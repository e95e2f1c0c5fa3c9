import { join } from 'node:path';
import { shellWord } from '../../messages/shell-word.js';
import type { ClientSettings } from '@moult/service';

/** Formats client settings as POSIX shell lines. Secrets appear only as file paths. Pure. */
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

/** Converts client settings to a child process's variables. Undefined ones must be unset. Pure. */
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

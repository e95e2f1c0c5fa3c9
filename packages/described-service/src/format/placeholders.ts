import type { Description } from './description.js';

/** A shell variable such as `${HOME}` and a statement of awk such as `{print}` are plain text. */
const placeholder =
  /(?:(?<!\$)|(?=\{(?:address|host|port|leader|item|to|marker|file|secret\.\w+)\}))\{(?!(?:print|next|exit|getline|break|continue)\})([A-Za-z][\w.-]*)\}/g;

/** The prefix of a placeholder that names the environment variable of a secret. */
export const secretPrefix = 'secret.';

/** The names of the placeholders in a text. */
export function placeholdersIn(text: string): readonly string[] {
  return [...text.matchAll(placeholder)].map(([, name = '']) => name);
}

/** Replaces the placeholders in one pass, so a value is never read as a placeholder. Undefined if a value is missing. */
export function fill(
  text: string,
  values: ReadonlyMap<string, string>,
  encode: (value: string) => string = String,
): string | undefined {
  if (!placeholdersIn(text).every((name) => values.has(name))) return undefined;
  return text.replaceAll(placeholder, (_, name: string) => encode(values.get(name) ?? ''));
}

/** Every string in a JSON value, each with the path of keys that leads to it. */
export function stringsIn(
  value: unknown,
  at: readonly string[] = [],
): readonly [readonly string[], string][] {
  if (typeof value === 'string') return [[at, value]];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => stringsIn(inner, [...at, key]));
}

/** The names of the secrets that a description's calls use. Pure. */
export function listUsedSecrets({
  http,
  programs,
}: Pick<Description, 'http' | 'programs'>): readonly string[] {
  const names = stringsIn([http, programs]).flatMap(([, text]) => placeholdersIn(text));
  return [...new Set(names)].flatMap((name) =>
    name.startsWith(secretPrefix) ? [name.slice(secretPrefix.length)] : [],
  );
}

import type { Creation } from '../format/creation.js';

/** The name of a description's secret in the store, which allows only lower-case letters, digits and dashes. Pure. */
export function toStoredName(name: string): string {
  return `secret-${name.toLowerCase().replaceAll('_', '-')}`;
}

/** A created cluster's secrets by the names that its description gives them. Pure. */
export function nameSecrets(
  { secrets = [] }: Pick<Creation, 'secrets'>,
  stored: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  return new Map(
    secrets.flatMap((name) => {
      const value = stored.get(toStoredName(name));
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

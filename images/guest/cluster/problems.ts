import type { ServiceImages } from '@moult/image-builder';
import type { ServiceImageRequest } from '@moult/image-builder/internal';

/** A reason why a recipe refuses a request. */
export type Problem = ReturnType<ServiceImages['problems']>[number];

/** Settings that a team cannot set. In `keys`, `*` matches any text. `message` completes a sentence that starts with the key. */
export interface ReservedSettings {
  readonly keys: readonly string[];
  readonly message: string;
}

/**
 * Refuses reserved settings. Unless the service is `caseSensitive`, keys must be lower case, because it would accept a reserved key in
 * upper case.
 */
export function settingProblems(
  settings: ServiceImageRequest['settings'],
  reserved: readonly ReservedSettings[],
  { caseSensitive = false }: { readonly caseSensitive?: boolean } = {},
): readonly Problem[] {
  const letters = caseSensitive ? 'letters' : 'lower-case letters';
  return Object.keys(settings).flatMap((name) => {
    const key = `service.settings.${name}`;
    if (!/^[a-z][a-z0-9_.-]*$/.test(caseSensitive ? name.toLowerCase() : name))
      return [{ key, message: `is not a valid name: use ${letters}, digits, "_", "-" and "."` }];
    const matches = (pattern: string): boolean => new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(name);
    const rule = reserved.find(({ keys }) => keys.some(matches));
    return rule === undefined ? [] : [{ key, message: rule.message }];
  });
}

/** Refuses a version unless it is exact and its `MAJOR.MINOR` is in the range, which includes both ends. */
export function versionProblems(
  version: string,
  { from, to, example }: { readonly from: string; readonly to: string; readonly example: string },
): readonly Problem[] {
  const [, series] = /^(\d+\.\d+)\.\d+(?:[-+][0-9a-z.+-]+)?$/.exec(version) ?? [];
  const compare = (one: string, other: string): number => one.localeCompare(other, 'en', { numeric: true });
  if (series !== undefined && compare(series, from) >= 0 && compare(series, to) <= 0) return [];
  const message = `must be an exact version from ${from} to ${to}, such as ${example}`;
  return [{ key: 'service.version', message }];
}

/** Refuses `image.debian` unless it is one of these releases. */
export function debianProblems(
  { debian }: ServiceImageRequest,
  releases: readonly number[],
): readonly Problem[] {
  if (debian === undefined || releases.includes(debian)) return [];
  return [{ key: 'image.debian', message: `must be ${releases.join(' or ')} for this version` }];
}

/** Warns of each setting that replaces one of Moult's protective values. `purpose` completes "…, which". */
export function overrideWarnings(
  settings: ServiceImageRequest['settings'],
  defaults: readonly (readonly [key: string, value: boolean | number | string, purpose: string])[],
): readonly string[] {
  return defaults
    .filter(([key, value]) => key in settings && settings[key] !== value)
    .map(
      ([key, value, purpose]) =>
        `service.settings.${key} replaces Moult's value ${String(value)}, which ${purpose}.`,
    );
}

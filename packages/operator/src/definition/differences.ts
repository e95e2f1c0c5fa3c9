import type { ResolvedCluster } from './resolved.js';
import { isPlainObject } from './settings.js';

/** The keys in which two definitions differ, as `key: old → new`. Pure. */
export function differences(from: ResolvedCluster, to: ResolvedCluster): readonly string[] {
  const [before, after] = [leaves(from), leaves(to)];
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) => {
    const [old = 'not set', next = 'not set'] = [before.get(key), after.get(key)];
    return old === next ? [] : [`${key}: ${old} → ${next}`];
  });
}

function leaves(definition: ResolvedCluster): ReadonlyMap<string, string> {
  const { files, scripts, tests } = definition.image;
  const short = (sha256: string): string => sha256.slice(0, 8);
  const image = {
    ...definition.image,
    files: Object.fromEntries(
      files.map(({ to, mode, sha256 }) => [to, `${short(sha256)} ${mode.toString(8)}`]),
    ),
    scripts: scripts.map(({ from, sha256 }) => `${from} ${short(sha256)}`),
    tests: tests.map(({ from, sha256 }) => `${from} ${short(sha256)}`),
  };
  return new Map(flatten({ ...definition, image }, []));
}

function flatten(value: unknown, path: readonly string[]): readonly (readonly [string, string])[] {
  if (!isPlainObject(value)) return [[path.join('.'), JSON.stringify(value)]];
  return Object.entries(value).flatMap(([key, inner]) => flatten(inner, [...path, key]));
}

import { digestOf, type ResolvedCluster, type ResolvedFile } from './resolved.js';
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
  const { files, scripts, tests, recipe = {} } = definition.image;
  const short = (sha256: string): string => sha256.slice(0, 8);
  const describeFile = (file: (typeof files)[number]): string => {
    const { from: _from, to: _to, mode, sha256, ...rest } = file;
    return `${short(sha256)} ${mode.toString(8)}${formatUnknown(rest)}`;
  };
  const describeScript = ({ from, sha256, ...rest }: ResolvedFile): string =>
    `${from} ${short(sha256)}${formatUnknown(rest)}`;
  const image = {
    ...definition.image,
    files: Object.fromEntries(files.map((file) => [file.to, describeFile(file)])),
    recipe: Object.fromEntries(Object.entries(recipe).map(([key, text]) => [key, short(digestOf(text))])),
    scripts: scripts.map(describeScript),
    tests: tests.map(describeScript),
  };
  return new Map(flatten({ ...definition, image }, []));
}

/** Formats the keys that a newer Moult has added to a recorded file. Empty if there are none. */
function formatUnknown(keys: object): string {
  return Object.keys(keys).length === 0 ? '' : ` ${JSON.stringify(keys)}`;
}

function flatten(value: unknown, path: readonly string[]): readonly (readonly [string, string])[] {
  if (!isPlainObject(value)) return [[path.join('.'), JSON.stringify(value)]];
  return Object.entries(value).flatMap(([key, inner]) => flatten(inner, [...path, key]));
}

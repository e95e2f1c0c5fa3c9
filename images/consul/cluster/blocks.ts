import type { ServiceImageRequest } from '@moult/image-builder/internal';

type Settings = ServiceImageRequest['settings'];
type Value = Settings[string];

/** The blocks of Consul's configuration in which only some settings are reserved. */
const blocks: readonly string[] = ['acl', 'autopilot', 'performance', 'ports', 'tls'];

const isInBlock = (name: string): boolean => blocks.includes(name.split('.')[0] ?? '');

/** Names each setting in these blocks by its path, such as `acl.token_ttl`. Pure. */
export function flattenBlocks(settings: Settings): Settings {
  return Object.fromEntries(
    Object.entries(settings).flatMap(([name, value]) =>
      isInBlock(name) ? listLeaves(name, value) : [[name, value]],
    ),
  );
}

/** Consul also reads a list of objects as a block. */
function listLeaves(path: string, value: Value): readonly (readonly [string, Value])[] {
  const parts: readonly Value[] = Array.isArray(value) ? value : [value];
  if (!parts.every((part) => typeof part === 'object' && part !== null)) return [[path, value]];
  return parts.flatMap((part) =>
    Array.isArray(part)
      ? listLeaves(path, part)
      : Object.entries(part as Settings).flatMap(([name, inner]) => listLeaves(`${path}.${name}`, inner)),
  );
}

/** Writes the settings in these blocks as nested objects, which is the only form that Consul reads. Pure. */
export function nestBlocks(settings: Settings): Settings {
  const flat = Object.entries(flattenBlocks(settings));
  return {
    ...Object.fromEntries(flat.filter(([name]) => !isInBlock(name))),
    ...nest(flat.filter(([name]) => isInBlock(name))),
  };
}

function nest(leaves: readonly (readonly [string, Value])[]): Settings {
  const names = new Set(leaves.map(([path]) => path.split('.')[0] ?? ''));
  return Object.fromEntries(
    [...names].map((name) => {
      const inner = leaves.flatMap(([path, value]) =>
        path.startsWith(`${name}.`) ? [[path.slice(name.length + 1), value] as const] : [],
      );
      return [name, leaves.find(([path]) => path === name)?.[1] ?? nest(inner)];
    }),
  );
}

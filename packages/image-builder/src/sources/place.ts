import type { ImageDefinition } from '../definition/definition.js';
import type { SourceKeys } from '../definition/load.js';
import type { SourceVariant } from '../definition/source.js';

/** Where the user has declared a source, for error messages. A field is a path within the source, such as `variants[0].sha256`. */
export interface SourcePlace {
  /** Begins a message about the whole source. */
  readonly source: string;
  /** Begins a message about one of its fields. */
  locate(field: string, variant?: SourceVariant): string;
  /** The user's key for a field. Undefined if the user has not written it. */
  nameKey(field: string, variant?: SourceVariant): string | undefined;
}

/** The place of a source: in `image.ts`, unless the definition was generated from other `keys`. Pure. */
export function placeSource(
  { name, version }: Pick<ImageDefinition, 'name' | 'version'>,
  index: number,
  keys: SourceKeys | undefined,
): SourcePlace {
  if (keys === undefined) {
    const source = `image.ts of ${name} ${version}: sources[${index}]`;
    return { source, locate: (field) => `${source}.${field}`, nameKey: (field) => field };
  }
  const { origin, nameKey } = keys;
  return {
    source: origin,
    locate: (field, variant) => [origin, nameKey(field, variant) ?? []].flat().join(': '),
    nameKey,
  };
}

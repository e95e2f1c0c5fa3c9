import type { LoadedDefinition } from './load.js';
import { sha256 } from './contents.js';

/**
 * Hashes a definition and its files, independently of the resolved base image. Tests pin the digests of released definitions, so an edit
 * shows that a new version is needed. `serves`, `folders` and `sourcePackage` are excluded, because they do not affect the image.
 */
export function definitionDigest({ definition, contents }: LoadedDefinition): string {
  const files = [...contents].map(([path, bytes]) => [path, sha256(bytes)]).sort();
  const sources = definition.sources.map((source) => ({
    ...source,
    variants: source.variants.map((variant) => ({ ...variant, sourcePackage: undefined })),
  }));
  return sha256(
    canonical({ definition: { ...definition, sources, serves: undefined, folders: undefined }, files }),
  );
}

/** Hashes everything that determines the built image: the definition, the base image, the downloaded sources and the builder's own scripts. */
export function contentDigest(
  loaded: LoadedDefinition,
  {
    base,
    sources,
    recipe,
  }: {
    readonly base: { readonly imageId: string };
    readonly sources: readonly { readonly sha256: string }[];
    readonly recipe: string;
  },
): string {
  return sha256(
    canonical({
      recipe,
      definition: definitionDigest(loaded),
      base: base.imageId,
      sources: sources.map((source) => source.sha256),
    }),
  );
}

/** Serializes to JSON with sorted keys, so that property order does not affect the digest. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    inner !== null && typeof inner === 'object' && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([one], [other]) => (one < other ? -1 : 1)))
      : inner,
  );
}

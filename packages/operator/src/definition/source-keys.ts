import type { SourceKeys } from '@moult/image-builder/internal';
import type { ResolvedCluster } from './resolved.js';

/** The keys of a description's `create` by the field of the publisher's download that they become. */
const downloadKeys: Readonly<Record<string, string>> = {
  'release.url': 'download.url',
  'release.checksums': 'download.checksums',
  'release.fileSignature': 'download.signature',
};

/** Names the keys that chose an image's downloads, because the user of a cluster definition has no `image.ts`. Pure. */
export function nameSourceKeys({ service, image }: ResolvedCluster, origin: string): SourceKeys {
  const nameKey: SourceKeys['nameKey'] = (field, variant) => {
    const checksum = field.endsWith('.sha256') ? '.sha256' : '';
    if (variant !== undefined && variant.sha256 === service.source?.sha256)
      return `service.source${checksum}`;
    const isPublished = /^(release|archive)/.test(field);
    // Only the user's own description is recorded as a recipe. Moult's recipes choose their fallbacks themselves.
    if (image.recipe === undefined) return isPublished ? 'service.version' : undefined;
    const pinned = variant === undefined ? 'versions' : `versions.${variant.version}${checksum}`;
    const key = isPublished ? (downloadKeys[field] ?? 'download') : pinned;
    return `create.${key} in ${service.name}.moult.yaml`;
  };
  return { origin, nameKey };
}

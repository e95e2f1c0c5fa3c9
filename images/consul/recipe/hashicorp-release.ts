import type { PublishedRelease } from '@moult/image-builder/internal';
import { hashicorpKey } from './hashicorp-key.js';

/** The download of a HashiCorp product for x86-64, with its signed checksum list. The version may begin with `v`, like its Git tag. */
export function hashicorpRelease(product: string, tag: string): PublishedRelease {
  const version = tag.replace(/^v/, '');
  const at = `https://releases.hashicorp.com/${product}/${version}/${product}_${version}`;
  return {
    version,
    url: `${at}_linux_amd64.zip`,
    checksums: `${at}_SHA256SUMS`,
    signature: { url: `${at}_SHA256SUMS.sig`, key: hashicorpKey },
  };
}

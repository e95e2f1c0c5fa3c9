import type { SourceVariant } from '../definition/source.js';

/** Where a variant comes from: `Debian`, `conda-forge`, or the host of its URL. */
export function originOf(
  variant: { readonly kind: 'url'; readonly url: string } | { readonly kind: 'debian' | 'conda' },
): string {
  if (variant.kind === 'url') return new URL(variant.url).host;
  return variant.kind === 'debian' ? 'Debian' : 'conda-forge';
}

/** The URL, or the package with its version. */
export function nameOf(variant: SourceVariant): string {
  switch (variant.kind) {
    case 'url':
      return variant.url;
    case 'debian':
      return `${variant.package} ${variant.packageVersion}`;
    case 'conda':
      return `${variant.package} ${variant.version} ${variant.build}`;
  }
}

/** The URL, or the package with its version and its suite or channel. */
export function locationOf(variant: SourceVariant): string {
  if (variant.kind === 'url') return variant.url;
  return `${nameOf(variant)} (${variant.kind === 'debian' ? variant.suite : 'conda-forge'})`;
}

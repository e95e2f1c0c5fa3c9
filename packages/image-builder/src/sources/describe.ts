import type { SourceVariant } from '../definition/source.js';

/** Where a variant comes from: `Debian`, `conda-forge`, `Maven Central`, or the host of its URL. */
export function originOf(
  variant: { readonly kind: 'url'; readonly url: string } | { readonly kind: 'debian' | 'conda' | 'maven' },
): string {
  if (variant.kind === 'url') return new URL(variant.url).host || 'a local file';
  return { debian: 'Debian', conda: 'conda-forge', maven: 'Maven Central' }[variant.kind];
}

/** The URL, or the package with its version. */
export function nameOf(variant: SourceVariant): string {
  switch (variant.kind) {
    case 'url':
      return variant.url;
    case 'debian':
      return `${variant.package} ${variant.packageVersion}`;
    case 'maven': {
      const [first = '', ...others] = Object.keys(variant.artifacts);
      return `${first} with ${String(others.length)} libraries`;
    }
    case 'conda':
      return `${variant.package} ${variant.version} ${variant.build}`;
  }
}

/** The URL, or the package with its version and its suite or channel. */
export function locationOf(variant: SourceVariant): string {
  if (variant.kind === 'url') return variant.url;
  return `${nameOf(variant)} (${variant.kind === 'debian' ? variant.suite : originOf(variant)})`;
}

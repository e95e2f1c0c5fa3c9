import { BuildRefused } from '../build-refused.js';
import { sha256 } from '../definition/contents.js';
import type { PublishedRelease, SourceVariant } from '../definition/source.js';
import { nameOf } from './describe.js';
import { readDownloadCache, keepDownload } from './download-cache.js';
import { fetchConda } from './fetch-conda.js';
import { fetchDebian } from './fetch-debian.js';
import { fetchMaven } from './fetch-maven.js';
import { fetchUrl } from './fetch-url.js';
import type { Fetcher, ObtainedSource, ObtainOptions } from './obtain.js';
import type { SourcePlace } from './place.js';
import { type ListedChecksum, verifySha512 } from './release.js';

/** A variant with its position in the definition, for error messages. */
export interface Placed {
  readonly variant: SourceVariant;
  /** The field path, for example `variants[1]`. */
  readonly at: string;
}

const fetchVariant: Fetcher = (variant, context) => {
  if (variant.kind === 'url') return fetchUrl(variant, context.signal);
  if (variant.kind === 'maven') return fetchMaven(variant, context);
  return variant.kind === 'debian' ? fetchDebian(variant, context) : fetchConda(variant, context);
};

/** Downloads a variant, verifies its checksum and caches it. */
export async function download(
  { variant, at }: Placed,
  place: SourcePlace,
  options: ObtainOptions,
): Promise<Buffer> {
  const { cacheDir, fetcher = fetchVariant } = options;
  const content = await fetcher(variant, options);
  const found = sha256(content);
  if (found !== variant.sha256) {
    const [field, pinned] = at.startsWith('variants')
      ? [`${at}.sha256`, 'the definition pins']
      : [at, 'its publisher lists'];
    throw new BuildRefused(
      'source',
      `${place.locate(field, variant)}: ${nameOf(variant)} has SHA-256 ${found}, ${pinned} ${variant.sha256}: not used.`,
    );
  }
  await keepDownload(cacheDir, variant.sha256, content);
  return content;
}

/** An upstream file as a variant with this SHA-256. */
export function toVariant({ version, url }: PublishedRelease, checksum: string): SourceVariant {
  return { kind: 'url', version, url, sha256: checksum };
}

/** Downloads the upstream file and verifies it. The cache and the lock use its SHA-256, even if the publisher lists a SHA-512. */
export async function downloadListed(
  release: PublishedRelease,
  listed: ListedChecksum,
  place: SourcePlace,
  options: ObtainOptions,
): Promise<Pick<ObtainedSource, 'content' | 'variant'>> {
  const { cacheDir, lock, fetcher = fetchVariant } = options;
  if ('sha256' in listed) {
    const variant = toVariant(release, listed.sha256);
    const cached = await readDownloadCache(cacheDir, listed.sha256);
    return { variant, content: cached ?? (await download({ variant, at: 'release' }, place, options)) };
  }
  const content = await fetcher(toVariant(release, ''), options);
  const checksum = verifySha512(
    content,
    { ...release, ...listed },
    { place: place.locate('release'), locked: lock?.files[release.url] },
  );
  await keepDownload(cacheDir, checksum, content);
  return { variant: toVariant(release, checksum), content };
}

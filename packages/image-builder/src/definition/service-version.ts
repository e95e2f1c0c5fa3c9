import { BuildRefused } from '../build-refused.js';
import type { ImageDefinition } from './definition.js';
import type { LoadedDefinition } from './load.js';
import type { PublishedRelease } from './source.js';

/**
 * Returns the definition with another service version from the same publisher, without fallback to other versions. Throws {@link
 * BuildRefused} if the service's source has no `release` or the version is unsupported.
 */
export function withServiceVersion(loaded: LoadedDefinition, asked: string): LoadedDefinition {
  const { definition } = loaded;
  const version = asked.replace(/^v/, '');
  const refused = (why: string): BuildRefused =>
    new BuildRefused('definition', `--service-version ${asked}: ${why}`);
  if (!/^\d+\.\d+\.\d+([-+][0-9A-Za-z.+-]+)?$/.test(version))
    throw refused('it must be a full version number, for example 1.12.9.');
  const release = serviceRelease(definition);
  const image = `image.ts of ${definition.name} ${definition.version}`;
  if (release === undefined)
    throw refused(`${image} pins the files of ${definition.name}; edit it to use another version.`);
  const { serves } = definition;
  if (serves !== undefined && !isWithin(version, serves))
    throw refused(
      `${image} supports only versions ${serves.from} to ${serves.to}. Edit image.ts to use another one.`,
    );
  const other = releaseOf(release, version);
  if (other === undefined)
    throw refused(`the download URL in ${image} does not contain the version. Edit image.ts.`);
  const sources = definition.sources.map((source) =>
    source.release?.url === release.url ? { ...source, release: other } : source,
  );
  return { ...loaded, definition: { ...definition, sources }, exactly: version };
}

/** Finds the service's upstream download: that of the source with the image's name, or the only one. */
function serviceRelease({ name, sources }: ImageDefinition): PublishedRelease | undefined {
  const named = sources.find((source) => source.name === name);
  if (named !== undefined) return named.release;
  const releases = new Map(sources.flatMap(({ release }) => (release ? [[release.url, release]] : [])));
  return releases.size === 1 ? [...releases.values()][0] : undefined;
}

/** Substitutes another version in the download URLs. Returns undefined if the URL does not contain the version. */
function releaseOf(release: PublishedRelease, version: string): PublishedRelease | undefined {
  const before = new RegExp(`(?<![\\d.])${release.version.replace(/[.+]/g, '\\$&')}(?!\\d)`, 'g');
  const renamed = (url: string): string => url.replace(before, () => version);
  const { url, checksums, signature, fileSignature } = release;
  if (version !== release.version && renamed(url) === url) return undefined;
  return {
    version,
    url: renamed(url),
    checksums: renamed(checksums),
    ...(signature === undefined ? {} : { signature: { ...signature, url: renamed(signature.url) } }),
    ...(fileSignature && { fileSignature: { ...fileSignature, url: renamed(fileSignature.url) } }),
  };
}

/** Whether the version is within the inclusive range; the bound `2.1` covers every 2.1.x. */
function isWithin(version: string, { from, to }: NonNullable<ImageDefinition['serves']>): boolean {
  const numbers = (text: string): readonly number[] => (text.split(/[-+]/)[0] ?? '').split('.').map(Number);
  const own = numbers(version);
  const compared = (bound: string): number =>
    numbers(bound)
      .map((number, at) => (own[at] ?? 0) - number)
      .find((difference) => difference !== 0) ?? 0;
  return compared(from) >= 0 && compared(to) <= 0;
}

import { BuildRefused } from '../build-refused.js';
import type { ImageDefinition } from '../definition/definition.js';
import type { SourceKeys } from '../definition/load.js';
import type { SourceLock } from '../definition/source-lock.js';
import type { ArchivePackage, PublishedRelease, Source, SourceVariant } from '../definition/source.js';
import {
  type ArchiveContext,
  findInArchive,
  findLocked,
  lockFragment,
  matchesVersion,
  toMirrorUrl,
} from './apt-archive.js';
import { nameOf, originOf } from './describe.js';
import { readDownloadCache } from './download-cache.js';
import { download, downloadListed, type Placed, toVariant } from './download.js';
import { placeSource, type SourcePlace } from './place.js';
import { fetchChecksum, verifyFileSignature } from './release.js';
import { Unreachable } from './unreachable.js';

/** A downloaded and verified source. */
export interface ObtainedSource {
  readonly name: string;
  /** The variant that was used. An upstream `release` is represented as a `url` variant with its checksum. */
  readonly variant: SourceVariant;
  readonly content: Buffer;
  /** Where the checksum came from, if this upstream file is not yet in the lock file. */
  readonly accordingTo?: string;
  /** The file's key in the lock file. Default: its URL. */
  readonly lockKey?: string;
  /** Set if the source only completes another one. */
  readonly isCompanion?: true;
  /** The reasons why earlier choices were skipped; empty if the first choice was used. */
  readonly passedOver: readonly string[];
  /** The download locations that were tried first and were unreachable. Omitted if the publisher's own file was used. */
  readonly unreachable?: readonly string[];
}

/** The settings that a download needs. */
export interface FetchContext {
  readonly cacheDir: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly signal?: AbortSignal | undefined;
}

/** Downloads a variant. Throws `Unreachable` if it is unavailable. */
export type Fetcher = (variant: SourceVariant, context: FetchContext) => Promise<Buffer>;

/** Options for downloading sources. */
export interface ObtainOptions extends FetchContext, ArchiveContext {
  /** The version of the source that this one follows. */
  readonly followedVersion?: string | undefined;
  /** Restricts downloads to this kind. An upstream `release` counts as `url`. */
  readonly only?: SourceVariant['kind'] | undefined;
  readonly fetcher?: Fetcher | undefined;
  /** The locked checksums of upstream files. Default: none. */
  readonly lock?: SourceLock | undefined;
  /** A required upstream version, which rules out fallback to other versions. By default a fallback is allowed and reported. */
  readonly exactly?: string | undefined;
  readonly sourceKeys?: SourceKeys | undefined;
  /** Receives a progress message before each download, which may take minutes. */
  readonly tell?: ((news: string) => void) | undefined;
}

/** An unreachable download location, with the reason. */
interface Missed {
  readonly kind: SourceVariant['kind'];
  readonly origin: string;
  /** The user's key for it, if there is one. */
  readonly key: string | undefined;
  readonly because: string;
}

/** A source to obtain. */
interface SourceRequest {
  readonly source: Source;
  readonly place: SourcePlace;
  readonly options: ObtainOptions;
}

/**
 * Obtains one source and verifies its checksum. The order is: the upstream file, the first cached variant, the first reachable variant.
 * Cached variants come first so that a network that drops packets cannot delay a build that does not need it. Only an unreachable server
 * causes a fallback; a wrong checksum or signature fails the build, because it may indicate tampering.
 */
export async function obtain(
  definition: Pick<ImageDefinition, 'name' | 'version' | 'sources'>,
  index: number,
  options: ObtainOptions,
): Promise<ObtainedSource> {
  const source = definition.sources[index];
  if (source === undefined) throw new Error(`there is no source ${index}`);
  const asked: SourceRequest = { source, place: placeSource(definition, index, options.sourceKeys), options };
  const eligible = source.variants
    .map((variant, at): Placed => ({ variant, at: `variants[${at}]` }))
    .filter(({ variant: { kind } }) => options.only === undefined || kind === options.only)
    .filter(({ variant }) => isAllowedFallback(variant, source, options.exactly));
  const hasRelease = usesPublisher(source, options.only);
  if (eligible.length === 0 && !hasRelease) {
    const which = options.exactly === undefined ? '' : ` and version ${options.exactly}`;
    const why = `"${source.name}" has no variant of kind "${options.only ?? ''}"${which}.`;
    throw new BuildRefused('source', `${asked.place.locate('variants')}: ${why}`);
  }
  const released = hasRelease ? await obtainFromPublisher(asked) : [];
  if ('content' in released) return released;
  return (
    (await obtainFromCache(asked, eligible, released)) ??
    (await downloadFirstReachable(asked, eligible, released))
  );
}

/** Whether a source has a download at its publisher that the restriction to one kind allows. */
export function usesPublisher({ release, archive }: Source, only: SourceVariant['kind'] = 'url'): boolean {
  return (release ?? archive) !== undefined && only === 'url';
}

function isAllowedFallback(
  { version }: SourceVariant,
  { release, archive }: Source,
  exactly: string | undefined,
): boolean {
  if (exactly === undefined) return true;
  return matchesVersion(version, archive?.version) && (release?.version !== exactly || version === exactly);
}

async function obtainFromPublisher(asked: SourceRequest): Promise<ObtainedSource | readonly Missed[]> {
  const { release, archive } = asked.source;
  if (release !== undefined) return obtainFromRelease(release, asked);
  return archive === undefined ? [] : obtainFromArchive(archive, asked);
}

/** Obtains a package of the publisher's apt archive, or returns why it is unreachable. */
async function obtainFromArchive(
  archive: ArchivePackage,
  { source: { name }, place, options }: SourceRequest,
): Promise<ObtainedSource | readonly Missed[]> {
  const fragment = lockFragment(archive, options.followedVersion);
  const locked = findLocked(options.lock, fragment);
  options.tell?.(`getting ${archive.package}`);
  try {
    const { accordingTo, ...file } = locked ?? (await findInArchive(archive, options));
    const variant = { kind: 'url', ...file } as const;
    const mirrored = { ...variant, url: toMirrorUrl(file.url, archive, options) };
    const content =
      (await readDownloadCache(options.cacheDir, file.sha256)) ??
      (await download({ variant: mirrored, at: 'archive' }, place, options));
    const isNew = locked === undefined ? { accordingTo, lockKey: file.url + fragment } : {};
    return { name, variant, content, passedOver: [], ...isNew };
  } catch (error) {
    if (!(error instanceof Unreachable)) throw error;
    // An outage must not replace a locked package by another distributor's build, which may be older or use other libraries.
    if (locked !== undefined && options.exactly !== undefined)
      throw new BuildRefused(
        'source',
        `${place.source}: the locked "${name}" is unreachable: ${error.message}.`,
      );
    const isMirrored = toMirrorUrl(archive.url, archive, options) !== archive.url;
    const origin = isMirrored ? archive.mirrorVariable : new URL(archive.url).host;
    return [{ kind: 'url', key: place.nameKey('archive'), because: error.message, origin }];
  }
}

/** Obtains the upstream file, or returns why it is unreachable. A locked and cached file needs no network. */
async function obtainFromRelease(
  release: PublishedRelease,
  { source: { name }, place, options }: SourceRequest,
): Promise<ObtainedSource | readonly Missed[]> {
  const { cacheDir, lock, signal } = options;
  const { version, url, fileSignature } = release;
  const locked = lock?.files[url];
  const known = locked === undefined ? undefined : await readDownloadCache(cacheDir, locked.sha256);
  if (locked !== undefined && known !== undefined)
    return { name, variant: toVariant(release, locked.sha256), content: known, passedOver: [] };
  options.tell?.(`getting ${url}`);
  try {
    const file = await fetchChecksum(release, place, { locked, signal });
    const { variant, content } = await downloadListed(release, file, place, options);
    // Verify the signature of a cached file too, because the cache only proves its checksum.
    if (fileSignature !== undefined)
      await verifyFileSignature(content, fileSignature, {
        place: place.locate('release.fileSignature'),
        signal,
      });
    const isNew = locked === undefined ? { accordingTo: file.accordingTo } : {};
    return { name, variant, content, passedOver: [], ...isNew };
  } catch (error) {
    return [{ ...missedRelease(error, place, `${name} ${version}`), origin: new URL(url).host }];
  }
}

/** Converts an `Unreachable` error into a fallback reason, and rethrows any other error. */
function missedRelease(error: unknown, place: SourcePlace, what: string): Omit<Missed, 'origin'> {
  if (!(error instanceof Unreachable)) throw error;
  // A missing file probably means a mistyped version, which must not fall back to another version.
  if (error.isMissing)
    throw new BuildRefused(
      'source',
      `${place.locate('release')}: ${error.message}: its publisher has no ${what}.`,
    );
  return { kind: 'url', key: place.nameKey('release'), because: error.message };
}

async function obtainFromCache(
  { source: { name }, options: { cacheDir } }: SourceRequest,
  eligible: readonly Placed[],
  missed: readonly Missed[],
): Promise<ObtainedSource | undefined> {
  for (const [rank, { variant }] of eligible.entries()) {
    const content = await readDownloadCache(cacheDir, variant.sha256);
    if (content === undefined) continue;
    const notAsked = eligible
      .slice(0, rank)
      .map(({ variant: { kind } }) => `${kind}: skipped, because the cache has ${nameOf(variant)}`);
    return {
      name,
      variant,
      content,
      passedOver: [...missed.map(describeMissed), ...notAsked],
      unreachable: originsOf(missed),
    };
  }
  return undefined;
}

async function downloadFirstReachable(
  { source: { name }, place, options }: SourceRequest,
  eligible: readonly Placed[],
  missedBefore: readonly Missed[],
): Promise<ObtainedSource> {
  const missed = [...missedBefore];
  for (const placed of eligible) {
    const { variant, at } = placed;
    options.tell?.(`getting ${nameOf(variant)}`);
    try {
      const content = await download(placed, place, options);
      return {
        name,
        variant,
        content,
        passedOver: missed.map(describeMissed),
        unreachable: originsOf(missed),
      };
    } catch (error) {
      if (!(error instanceof Unreachable)) throw error;
      const key = place.nameKey(at, variant);
      missed.push({ kind: variant.kind, origin: originOf(variant), key, because: error.message });
    }
  }
  const reasons = missed
    .map(({ key, because }) => (key === undefined ? because : `${key}: ${because}`))
    .join('; ');
  throw new BuildRefused('source', `${place.source}: "${name}" is unreachable: ${reasons}.`);
}

const describeMissed = ({ kind, because }: Missed): string => `${kind}: ${because}`;

const originsOf = (missed: readonly Missed[]): readonly string[] => [
  ...new Set(missed.map(({ origin }) => origin)),
];

import { variable } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import { sha256 } from '../definition/contents.js';
import { readPublisherKey, readSignedText } from '../definition/openpgp.js';
import type { LockedFile, SourceLock } from '../definition/source-lock.js';
import type { ArchivePackage } from '../definition/source.js';
import { decompress } from './decompress.js';
import { fetchUrl } from './fetch-url.js';

/** A package file of an apt archive. */
export interface ArchiveFile extends LockedFile {
  /** The publisher's URL, also when a mirror is used. */
  readonly url: string;
  /** The upstream version, without Debian's suffixes. */
  readonly version: string;
}

/** The settings and state that the lookups of one build share. */
export interface ArchiveContext {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly signal?: AbortSignal | undefined;
  /** Indexes by URL, so that a build downloads each once and takes all packages from the same state of the archive. */
  readonly indexes?: Map<string, Promise<string>> | undefined;
}

/** Whether a version is the wanted one or belongs to the wanted series: `17` matches 17.10, but `17.1` does not. */
export function matchesVersion(version: string, wanted: string | undefined): boolean {
  return wanted === undefined || `${version}.`.startsWith(`${wanted}.`);
}

/** The suffix of a package's URL in the lock file. It names the request, so that a locked file is found without the index. */
export function lockFragment(wanted: ArchivePackage, followedVersion: string | undefined): string {
  const { suite, architecture, below, version = 'newest' } = wanted;
  const range = below === undefined ? version : `${version}<${below}`;
  return `#${suite}/${architecture}/${wanted.package}=${range}${followedVersion === undefined ? '' : `/${followedVersion}`}`;
}

/** The file that an earlier build locked for the request that `fragment` names. */
export function findLocked(lock: SourceLock | undefined, fragment: string): ArchiveFile | undefined {
  const [key, file] = Object.entries(lock?.files ?? {}).find(([one]) => one.endsWith(fragment)) ?? [];
  if (key === undefined || file === undefined) return undefined;
  const url = key.slice(0, -fragment.length);
  return { ...file, url, version: versionInName(decodeURIComponent(url)) };
}

/** Translates a URL of the archive to the user's mirror, if there is one. */
export function toMirrorUrl(url: string, wanted: ArchivePackage, { environment }: ArchiveContext): string {
  const mirror = variable(environment, wanted.mirrorVariable)?.replace(/\/+$/, '') ?? wanted.url;
  return url.replace(wanted.url, () => mirror);
}

/**
 * Finds the newest matching build of a package in the archive's signed index (https://wiki.debian.org/DebianRepository/Format). Throws
 * `Unreachable`, or {@link BuildRefused} if the index fails verification or lacks the package.
 */
export async function findInArchive(wanted: ArchivePackage, context: ArchiveContext): Promise<ArchiveFile> {
  const folder = `${wanted.url}/dists/${wanted.suite}`;
  const id = `${folder} ${wanted.architecture} ${wanted.key}`;
  const index = context.indexes?.get(id) ?? fetchIndex(toMirrorUrl(folder, wanted, context), wanted, context);
  context.indexes?.set(id, index);
  const builds = (await index)
    .split('\n\n')
    .filter((stanza) => readField(stanza, 'Package') === wanted.package)
    .map((stanza) => ({ path: readField(stanza, 'Filename'), sha256: readField(stanza, 'SHA256') }))
    .map((build) => ({ ...build, version: versionInName(build.path) }))
    // A tilde marks a beta or a release candidate.
    .filter(({ version }) => !version.includes('~'))
    .sort((one, other) => compare(one.version, other.version) || compare(one.path, other.path));
  const found = builds
    .filter(({ version }) => wanted.below === undefined || compare(version, wanted.below) < 0)
    .findLast(({ version }) => matchesVersion(version, wanted.version));
  if (found === undefined) {
    const versions = [...new Set(builds.map(({ version }) => version))].join(', ') || 'none';
    const what = `${wanted.package} ${wanted.version ?? 'release'} for ${wanted.architecture}`;
    throw new BuildRefused('source', `${folder} has no ${what}. Available versions: ${versions}.`);
  }
  return {
    // S3 reads a plus sign in a path as a space.
    url: `${wanted.url}/${found.path.replaceAll('+', '%2B')}`,
    version: found.version,
    sha256: found.sha256,
    accordingTo: `${folder}/InRelease, signed with ${readPublisherKey(wanted.key)?.fingerprint ?? ''}`,
  };
}

/** Downloads a suite's index, and verifies it against the signed InRelease file. */
async function fetchIndex(
  folder: string,
  wanted: ArchivePackage,
  { signal }: ArchiveContext,
): Promise<string> {
  const refusal = (why: string): BuildRefused => new BuildRefused('source', `${folder}/${why}: not used.`);
  const key = readPublisherKey(wanted.key);
  const release = key && readSignedText(key, await fetchUrl({ url: `${folder}/InRelease` }, signal));
  if (release === undefined) throw refusal("InRelease has no valid signature by the publisher's key");
  const listed = new Map(
    [...release.matchAll(/^ +([0-9a-f]{64}) +\d+ +(\S+)$/gm)].map(([, sum, path]) => [path, sum]),
  );
  const plain = `main/binary-${wanted.architecture}/Packages`;
  // The plain index comes last, because archives list it even if they serve only a compressed one.
  const path = [`${plain}.gz`, `${plain}.bz2`, plain].find((one) => listed.has(one));
  if (path === undefined) throw refusal(`InRelease does not list ${plain}`);
  const content = await fetchUrl({ url: `${folder}/${path}` }, signal);
  if (sha256(content) !== listed.get(path)) throw refusal(`${path} does not match its checksum in InRelease`);
  return (await decompress(path, content)).toString('latin1');
}

function readField(stanza: string, name: string): string {
  return new RegExp(`^${name}: *(\\S+)`, 'm').exec(stanza)?.[1] ?? '';
}

/** The upstream version in a path that ends with `PACKAGE_VERSION_ARCHITECTURE.deb`. */
function versionInName(path: string): string {
  return path.split('_').at(-2)?.split(/[+-]/)[0] ?? '';
}

function compare(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}

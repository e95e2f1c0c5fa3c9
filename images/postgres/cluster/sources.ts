import type {
  ArchivePackage,
  ServiceImageRequest,
  Source,
  SourceVariant,
} from '@moult/image-builder/internal';
import { debianPostgres } from '../recipe/index.js';
import { debian as pinDebianPackage, type PostgresSources } from '../recipe/postgres-sources.js';
import {
  condaExtensions,
  debianExtensions,
  type ServerBuild,
  serversFor12,
  serversFor13,
} from './fallbacks.js';
import { publisherKey } from './publisher-key.js';

/** The packages of each extension, without the prefix `postgresql-MAJOR-`. */
export const extensionPackages: Readonly<Record<string, readonly string[]>> = {
  pgvector: ['pgvector'],
  postgis: ['postgis-3', 'postgis-3-scripts'],
};

/** What differs between Debian releases. `usual` has their libraries and etcd, and `libpq` is the major version of their own libpq. */
const releases = {
  12: { codename: 'bookworm', libpq: 15, usual: debianPostgres['15.18'], servers: serversFor12 },
  13: { codename: 'trixie', libpq: 17, usual: debianPostgres['17.12'], servers: serversFor13 },
};

/** The first releases that give columns the option `pg_attver`. The pg_upgrade of an earlier release rejects it. */
const columnVersionsSince = ['15.20', '16.16', '17.12', '18.7'];

const isBelow = (version: string, limit: string | undefined): boolean =>
  limit === undefined || version.localeCompare(limit, 'en', { numeric: true }) < 0;

/** The first release of an older major version whose data the requested version cannot convert, if there is one. */
function findUpperBound({ version }: { readonly version: string }, major: string): string | undefined {
  const since = (wanted: string) => columnVersionsSince.find((one) => majorOf(one) === wanted);
  return isBelow(version, since(majorOf(version))) ? since(major) : undefined;
}

/** The Debian release of a request. */
export function chooseDebian({ debian, base, version }: ServiceImageRequest): 12 | 13 {
  const named = debian ?? /^debian-(12|13)-/.exec(base?.name ?? '')?.[1];
  return Number(named ?? (version === '15.18' ? 12 : 13)) === 12 ? 12 : 13;
}

/** A package in the PostgreSQL project's archive, which keeps every release. */
export function publishedPackage(
  request: ServiceImageRequest,
  name: string,
  version?: string,
): ArchivePackage {
  return {
    url: 'https://apt-archive.postgresql.org/pub/repos/apt',
    mirrorVariable: 'MOULT_POSTGRES_MIRROR',
    key: publisherKey,
    suite: `${releases[chooseDebian(request)].codename}-pgdg-archive`,
    architecture: request.architecture === 'arm64' ? 'arm64' : 'amd64',
    package: name,
    version,
  };
}

/**
 * Debian 14's Patroni, which is pure Python. Safety rule: Debian 13's stops a healthy primary if etcd changes its leader during the renewal
 * of a lease: https://github.com/etcd-io/etcd/issues/21671
 */
const patroni: Source = {
  name: 'patroni',
  variants: [
    pinDebianPackage([
      'forky',
      'patroni',
      '4.1.5-2',
      'eeef341d5a4f92d96973934bc49c18a93ba5bc143796468e2d0475c543db9032',
    ]),
  ],
};

/** Chooses the downloads of a valid request. */
export function chooseSources(request: ServiceImageRequest): PostgresSources {
  const chosen = chooseServerSources(request);
  return { ...chosen, sources: chosen.sources.map((one) => (one.name === patroni.name ? patroni : one)) };
}

function chooseServerSources(request: ServiceImageRequest): PostgresSources {
  const { version, source, extensions, upgradeFrom, debian } = request;
  // Definitions from before `upgradeFrom` keep their PostgreSQL. A plain 17.12 includes 15.20, because they rely on it to upgrade from 15.
  const original = Object.entries(debianPostgres).find(([one]) => one === version)?.[1];
  if (original && [source, extensions, upgradeFrom, debian].every((key) => key === undefined))
    return original;

  const { usual } = releases[chooseDebian(request)];
  const before = upgradeFrom === undefined ? [] : [String(upgradeFrom)];
  return {
    packages: [...usual.packages, 'libnuma1', 'liburing2'],
    olderPackages: [version, ...before].map(majorOf).includes('15') ? usual.olderPackages : [],
    sources: [
      ...mainServerSources(request),
      ...before.flatMap((major) => serverSources(request, major, '-before')),
      ...extensionSources(request, majorOf(version), ''),
      ...before.flatMap((major) => extensionSources(request, major, '-before')),
      ...usual.sources.filter(({ name }) => ['patroni', 'ydiff', 'etcd', 'etcdctl'].includes(name)),
    ],
  };
}

function mainServerSources(request: ServiceImageRequest): readonly Source[] {
  const { version, source } = request;
  if (source !== undefined) return [{ name: 'postgres', variants: [{ kind: 'url', version, ...source }] }];
  const server = serverSources(request, version, '');
  if (Number(majorOf(version)) <= releases[chooseDebian(request)].libpq) return server;
  // The client programs need a libpq of at least their own major version.
  return [
    ...server,
    { name: 'libpq', follows: 'postgres', archive: publishedPackage(request, 'libpq5'), variants: [] },
  ];
}

/** The server and client packages of a version, or of a major version's newest release. */
function serverSources(request: ServiceImageRequest, version: string, suffix: string): readonly Source[] {
  // When the archive is unreachable, the old version must suit the fallback of the new one.
  const substitute = (request.source ? undefined : findBuild(request, request.version)?.server) ?? request;
  const below = suffix === '' ? undefined : findUpperBound(request, version);
  const build = findBuild(request, version, suffix === '' ? undefined : findUpperBound(substitute, version));
  const isDebians = build?.server.kind === 'debian' && build.server.version === version;
  const locate = (prefix: string, fallback: SourceVariant | undefined): Omit<Source, 'name'> => ({
    archive: isDebians
      ? undefined
      : { ...publishedPackage(request, `${prefix}-${majorOf(version)}`, version), below },
    variants: fallback === undefined ? [] : [fallback],
  });
  return [
    { name: `postgres${suffix}`, ...locate('postgresql', build?.server) },
    { name: `psql${suffix}`, follows: `postgres${suffix}`, ...locate('postgresql-client', build?.client) },
  ];
}

/** Another distributor's build of this version, or else its newest of the same major version. */
function findBuild(request: ServiceImageRequest, version: string, below?: string): ServerBuild | undefined {
  const builds = releases[chooseDebian(request)].servers.filter(
    ({ server }) => majorOf(server.version) === majorOf(version) && isBelow(server.version, below),
  );
  return builds.find(({ server }) => server.version === version) ?? builds.at(-1);
}

function extensionSources(request: ServiceImageRequest, major: string, suffix: string): readonly Source[] {
  return (request.extensions ?? []).flatMap((extension) =>
    (extensionPackages[extension] ?? []).map((part, index) => {
      const name = `postgresql-${major}-${part}`;
      return {
        name: `${extension}${index === 0 ? '' : '-scripts'}${suffix}`,
        follows: index === 0 ? undefined : `${extension}${suffix}`,
        archive: publishedPackage(request, name),
        variants: extensionFallbacks(request, name),
      };
    }),
  );
}

/** Both major versions of an image prefer the distributor of the server's fallback, so that they get the same version of an extension. */
function extensionFallbacks(request: ServiceImageRequest, name: string): readonly SourceVariant[] {
  if (chooseDebian(request) === 12) return [];
  const build = condaExtensions[name];
  if (build && findBuild(request, request.version)?.server.kind === 'conda')
    return [{ kind: 'conda', ...build }];
  return debianExtensions.filter((one) => one.kind === 'debian' && one.package === name);
}

/** The major version of `17.10` or `17`. */
export function majorOf(version: string): string {
  return version.replace(/\..*/, '');
}

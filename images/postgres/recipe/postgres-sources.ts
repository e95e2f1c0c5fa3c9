import type { Source, SourceVariant } from '@moult/image-builder/internal';
import { debianEtcd } from '@moult/etcd-images/internal';

/** The sources of PostgreSQL, its clients, Patroni and etcd, and the libraries that they need. */
export interface PostgresSources {
  readonly sources: readonly Source[];
  /** Packages to install from the base image's Debian version. */
  readonly packages: readonly string[];
  /** Packages to install from Debian 12, because the newer base image no longer has them. */
  readonly olderPackages: readonly string[];
}

type Pin = readonly [suite: string, name: string, packageVersion: string, sha256: string];

/** The source packages whose names differ from those of their binary packages. */
const sourcePackages: Readonly<Record<string, string>> = {
  'postgresql-client-15': 'postgresql-15',
  'postgresql-client-17': 'postgresql-17',
  'postgresql-17-pgvector': 'pgvector',
  'postgresql-17-postgis-3': 'postgis',
  'postgresql-17-postgis-3-scripts': 'postgis',
  'python3-ydiff': 'ydiff',
};

/** A pinned Debian package as a source. Its version omits Debian's suffix. */
export function debian([suite, name, packageVersion, sha256]: Pin): SourceVariant {
  const [version = packageVersion] = packageVersion.split(/[+-]/);
  return {
    kind: 'debian',
    version,
    suite,
    package: name,
    sourcePackage: sourcePackages[name],
    packageVersion,
    architecture: 'amd64',
    sha256,
  };
}

/**
 * Safety rule: only etcd's patch version may differ between images, because members with a newer minor version would refuse a rolled-back
 * one. Releases before 3.5.23 can corrupt their data.
 */
const { server, client } = debianEtcd['3.5.30'];

function sourcesOf(pins: Readonly<Record<string, Pin>>): readonly Source[] {
  return [
    ...Object.entries(pins).map(([name, pin]) => ({ name, variants: [debian(pin)] })),
    { name: 'etcd', variants: [server] },
    { name: 'etcdctl', variants: [client] },
  ];
}

/**
 * Debian 13's Patroni is pure Python and also runs on Debian 12, whose own version can reacquire the leader lock after a partition and
 * cause split brain: https://github.com/patroni/patroni/pull/2693
 */
const patroni: Pin = [
  'trixie',
  'patroni',
  '4.0.7-3~deb13u1',
  'b8a6d276d3adb0c9b8a6d6198575c6081134bd2038b4780d08a6c34375972931',
];

/** The libraries of PostgreSQL and Patroni that have the same name in Debian 12 and 13. */
const packages: readonly string[] = [
  'libgssapi-krb5-2',
  'liblz4-1',
  'libpam0g',
  'libpq5',
  'libreadline8',
  'libxml2',
  'libxslt1.1',
  'libzstd1',
  'locales',
  'tzdata',
  'python3-click',
  'python3-dateutil',
  'python3-dnspython',
  'python3-etcd',
  'python3-prettytable',
  'python3-psutil',
  'python3-psycopg2',
  'python3-urllib3',
  'python3-yaml',
];

/** The libraries of PostgreSQL 15 that only Debian 12 has. */
const of15: readonly string[] = ['libicu72', 'libldap-2.5-0'];

/** Shared by 15.20 and 17.12, so that a major upgrade reads the old data with the exact version that wrote it. */
const server15: Pin = [
  'bookworm-security',
  'postgresql-15',
  '15.20-0+deb12u1',
  '8566850f295c2cb5034ff5dd5b40caf97eea81b75a841c8d1f691c05ab8815db',
];
const client15: Pin = [
  'bookworm-security',
  'postgresql-client-15',
  '15.20-0+deb12u1',
  '779332f35a5adc7c97376a7bb6dd8a6a6b48f594953f01eecfaead2eab09dab1',
];

/**
 * The sources by PostgreSQL version: 15.18 for Debian 12, the others for Debian 13. 17.12 also includes 15.20, as `postgres-before` and
 * `psql-before`.
 */
export const debianPostgres: Readonly<Record<'15.18' | '15.20' | '17.12', PostgresSources>> = {
  '15.18': {
    packages: [...packages, ...of15],
    olderPackages: [],
    sources: sourcesOf({
      postgres: [
        'bookworm',
        'postgresql-15',
        '15.18-0+deb12u1',
        '6974c43ddec4f383d099e7d642cd59d0af83c2c90c0fb153a4179aa1bb4d73c1',
      ],
      psql: [
        'bookworm',
        'postgresql-client-15',
        '15.18-0+deb12u1',
        'fc98076d378231baac95d6eae09a3e01730cd706f4d00bbcda6ba580d38355a1',
      ],
      patroni,
      ydiff: [
        'trixie',
        'python3-ydiff',
        '1.4.2-1',
        'a190592dd43cc4e3a751133d407ae27d9275f896fe7a0c263461e87aabc8148e',
      ],
    }),
  },
  '15.20': {
    packages: [...packages, 'python3-ydiff'],
    olderPackages: of15,
    sources: sourcesOf({ postgres: server15, psql: client15, patroni }),
  },
  '17.12': {
    packages: [...packages, 'libicu76', 'libldap2', 'python3-ydiff'],
    olderPackages: of15,
    sources: sourcesOf({
      postgres: [
        'trixie',
        'postgresql-17',
        '17.12-0+deb13u1',
        '72443dcedfa0bdfa79dafdf414c18498b89929eeee1555e987c87154f3082fea',
      ],
      psql: [
        'trixie',
        'postgresql-client-17',
        '17.12-0+deb13u1',
        '53466b127f3f6e95c7a30352db7fcdd7b83d2143a03efbdcd005032b5047aa83',
      ],
      'postgres-before': server15,
      'psql-before': client15,
      patroni,
    }),
  },
};

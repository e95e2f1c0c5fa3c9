import { compressBzip2, type Entries, hash } from './archives.js';
import type { Layout, LayoutRequest } from './layout.js';
import { createSigner } from './signer.js';

/** The Debian mirror that has Patroni and etcd. */
export const debianMirror = 'https://mirror.example.com/debian';

const archive = 'https://apt-archive.postgresql.org/pub/repos/apt';
const suite = 'trixie-pgdg-archive';
const indexPath = 'main/binary-amd64/Packages';

/** The paths and checksums in the indexes of Debian 13 and 14, with the programs of each package. */
const debianPackages: readonly {
  readonly path: string;
  readonly sha256: string;
  readonly entries: Entries;
}[] = [
  {
    path: 'pool/main/p/patroni/patroni_4.1.5-2_all.deb',
    sha256: 'eeef341d5a4f92d96973934bc49c18a93ba5bc143796468e2d0475c543db9032',
    entries: { 'usr/bin/patroni': 'patroni' },
  },
  {
    path: 'pool/main/e/etcd/etcd-server_3.5.30-2_amd64.deb',
    sha256: '11a4f7e350c5020b83edff5160a6063d4e56ac9cd014d21ce8916378bf96de79',
    entries: { 'usr/bin/etcd': 'etcd', 'usr/bin/etcdutl': 'etcdutl' },
  },
  {
    path: 'pool/main/e/etcd/etcd-client_3.5.30-2_amd64.deb',
    sha256: '1e66ad2aba4cba6842a1ac35d5c525e750102b8fb42748225bcb2e34d6595931',
    entries: { 'usr/bin/etcdctl': 'etcdctl' },
  },
];

/**
 * The PostgreSQL project's apt archive, and a Debian mirror.
 * - The unsorted index of all builds, the pool, and an InRelease that also lists the deleted plain index:
 *   https://github.com/d/pgapt/blob/0494405e4adb/repo/bin/generate-archive-lists
 * - Only `Packages.bz2` is served: https://github.com/bazel-contrib/rules_distroless/pull/127
 * - The folders inside the packages are those of Debian's `postgresql-18` and `postgresql-client-18`.
 */
export async function publishPostgres({ version, pack }: LayoutRequest): Promise<Layout> {
  const [major = ''] = version.split('.');
  const responses: Record<string, Buffer> = {};
  const pinned: Record<string, Buffer> = {};
  const packDeb = (path: string, entries: Entries): Promise<Buffer> =>
    pack('deb', { ...entries, 'DEBIAN/control': formatControl(path) });
  for (const { path, sha256, entries } of debianPackages) {
    const content = await packDeb(path, entries);
    responses[`${debianMirror}/${path}`] = content;
    pinned[sha256] = content;
  }

  const packages: Readonly<Record<string, Entries>> = {
    [`postgresql-${major}`]: {
      [`usr/lib/postgresql/${major}/bin/postgres`]: 'postgres',
      [`usr/share/postgresql/${major}/postgres.bki`]: 'catalogue',
    },
    [`postgresql-client-${major}`]: { [`usr/lib/postgresql/${major}/bin/psql`]: 'psql' },
    libpq5: { 'usr/lib/x86_64-linux-gnu/libpq.so.5': 'libpq' },
  };
  const pool = `pool/main/p/postgresql-${major}`;
  const newest = `${version}-1.pgdg13+5`;
  let index = '';
  for (const [name, entries] of Object.entries(packages)) {
    for (const build of [
      `${major}.0-1.pgdg13+3`,
      newest,
      `${version}-1.pgdg13+2`,
      `${major}~rc1-1.pgdg13+1`,
    ]) {
      const path = `${pool}/${name}_${build}_amd64.deb`;
      const content = build === newest ? await packDeb(path, entries) : Buffer.from(path);
      responses[`${archive}/${path}`] = content;
      index += `${formatControl(path)}Filename: ${path}\nSHA256: ${hash(content)}\nTimestamp: 2026-11-12 12:00:00+00\n\n`;
    }
  }

  const signer = await createSigner();
  const compressed = await compressBzip2(index);
  const release = formatRelease({ [indexPath]: index, [`${indexPath}.bz2`]: compressed });
  responses[`${archive}/dists/${suite}/${indexPath}.bz2`] = compressed;
  responses[`${archive}/dists/${suite}/InRelease`] = await signer.gpg(['--clearsign'], release);
  return {
    responses,
    pinned,
    archiveUrl: `${archive}/${pool}/postgresql-${major}_${newest}_amd64.deb`,
    signing: { signer, replaces: 'B97B0AFCAA1A47F044F244A07FCC7D46ACCC4CF8' },
  };
}

function formatControl(path: string): string {
  const [, name = '', version = '', architecture = ''] = /([^/]+)_(.+)_(.+)\.deb$/.exec(path) ?? [];
  return `Package: ${name}\nVersion: ${version}\nArchitecture: ${architecture}\nMaintainer: Test\nDescription: test\n`;
}

/** Formats a Release file as `apt-ftparchive release` does. */
function formatRelease(files: Readonly<Record<string, Buffer | string>>): string {
  const algorithms = { MD5Sum: 'md5', SHA1: 'sha1', SHA256: 'sha256', SHA512: 'sha512' };
  const sections = Object.entries(algorithms).flatMap(([field, algorithm]) => [
    `${field}:`,
    ...Object.entries(files).map(
      ([path, content]) => ` ${hash(content, algorithm)} ${String(content.length).padStart(16)} ${path}`,
    ),
  ]);
  return [`Codename: ${suite}`, `Suite: ${suite}`, ...sections, ''].join('\n');
}

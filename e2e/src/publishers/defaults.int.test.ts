import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Entries, pack } from './test-support/archives.js';
import { defineImage, download, injectTrust, loadRecipe, unpack } from './test-support/build-image.js';
import type { Layout, LayoutRequest } from './test-support/layout.js';
import { publishPostgres } from './test-support/postgres-layout.js';
import {
  publishCassandra,
  publishConsul,
  publishEtcd,
  publishMongodb,
} from './test-support/release-layouts.js';
import { serveSites } from './test-support/sites.js';

interface Publisher {
  readonly name: string;
  readonly publish: (request: LayoutRequest) => Promise<Layout>;
  /** The files that the image must have. */
  readonly listInstalled: (version: string) => Entries;
}

const etcdPrograms: Entries = {
  '/usr/local/bin/etcd': 'etcd',
  '/usr/local/bin/etcdctl': 'etcdctl',
  '/usr/local/bin/etcdutl': 'etcdutl',
};

const signingPublishers: readonly Publisher[] = [
  { name: 'consul', publish: publishConsul, listInstalled: () => ({ '/usr/local/bin/consul': 'consul' }) },
  {
    name: 'mongodb',
    publish: publishMongodb,
    listInstalled: () => ({ '/opt/mongodb/bin/mongod': 'mongod' }),
  },
  {
    name: 'cassandra',
    publish: publishCassandra,
    listInstalled: (version) => ({ [`/opt/cassandra/lib/apache-cassandra-${version}.jar`]: 'cassandra' }),
  },
  {
    name: 'postgres',
    publish: publishPostgres,
    listInstalled: (version) => {
      const [major = ''] = version.split('.');
      return {
        ...etcdPrograms,
        [`/usr/lib/postgresql/${major}/bin/postgres`]: 'postgres',
        [`/usr/lib/postgresql/${major}/bin/psql`]: 'psql',
        [`/usr/share/postgresql/${major}/postgres.bki`]: 'catalogue',
        '/usr/lib/x86_64-linux-gnu/libpq.so.5': 'libpq',
        '/usr/bin/patroni': 'patroni',
      };
    },
  },
];

const publishers: readonly Publisher[] = [
  { name: 'etcd', publish: publishEtcd, listInstalled: () => etcdPrograms },
  ...signingPublishers,
];

const packOneFolderDeeper: typeof pack = (format, entries) => {
  const moved = Object.entries(entries).map(
    ([path, text]) => [path.startsWith('DEBIAN/') ? path : `extra/${path}`, text] as const,
  );
  return pack(format, Object.fromEntries(moved));
};

async function readFiles(root: string, expected: Entries): Promise<Entries> {
  const read = async (path: string) => [path, await readFile(join(root, path), 'utf8')] as const;
  return Object.fromEntries(await Promise.all(Object.keys(expected).map(read)));
}

describe.each(publishers)('$name', async ({ name, publish, listInstalled }) => {
  const { defaultVersion: version } = await loadRecipe(name);
  const installed = listInstalled(version);

  test(`the default ${version} is downloaded without host programs, and unpacked`, async () => {
    const layout = await publish({ version, pack });
    const requested = await serveSites(layout.responses, layout.missing);
    const downloaded = await download(injectTrust(await defineImage({ name, version }), layout));
    expect(requested).toContain(layout.archiveUrl);
    expect(await readFiles(await unpack(downloaded), installed)).toEqual(installed);
  });

  test('an archive with other folders does not install the server', async () => {
    const layout = await publish({ version, pack: packOneFolderDeeper });
    await serveSites(layout.responses, layout.missing);
    const downloaded = await download(injectTrust(await defineImage({ name, version }), layout));
    await expect(unpack(downloaded).then((root) => readFiles(root, installed))).rejects.toThrow(
      /\.sh ended with exit code [12];|ENOENT.*\/usr\/local\/bin\/etcd/,
    );
  });

  test('a changed archive is refused', async () => {
    const layout = await publish({ version, pack });
    await serveSites({ ...layout.responses, [layout.archiveUrl]: 'changed' }, layout.missing);
    const image = injectTrust(await defineImage({ name, version }), layout);
    await expect(download(image)).rejects.toThrow('its publisher lists');
  });

  test('a rehearsal refuses a mistyped version instead of using a fallback', async () => {
    const layout = await publish({ version, pack });
    await serveSites(layout.responses, layout.missing);
    const image = await defineImage({ name, version: version.replace(/\d+$/, '999') }, { substitute: true });
    await expect(download(injectTrust(image, layout))).rejects.toThrow(/has no \S+ [\d.]+999/);
  });
});

test.each(signingPublishers)(
  'the recipe of $name refuses a release that another key signed',
  async ({ name, publish }) => {
    const { defaultVersion: version } = await loadRecipe(name);
    const { responses, pinned = {} } = await publish({ version, pack });
    await serveSites(responses);
    const image = injectTrust(await defineImage({ name, version }), { pinned });
    await expect(download(image)).rejects.toThrow(/valid signature|no RSA key with the fingerprint/);
  },
);

test('a 403 that a firewall sends does not count as a missing version', async () => {
  const { defaultVersion: version } = await loadRecipe('mongodb');
  const { archiveUrl } = await publishMongodb({ version, pack });
  const blocked = { status: 403, headers: { server: 'CloudFront', 'x-cache': 'Error from cloudfront' } };
  await serveSites({ [archiveUrl]: blocked }, blocked);
  const image = await defineImage({ name: 'mongodb', version }, { substitute: true });
  await expect(download(image)).rejects.toThrow(/is unreachable.*answers 403.*micromamba is not on the PATH/);
});

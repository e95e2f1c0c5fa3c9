import { hash } from './archives.js';
import type { Layout, LayoutRequest } from './layout.js';
import { createSigner, type Signer } from './signer.js';

/**
 * etcd's release on GitHub.
 * - Archive: https://github.com/etcd-io/etcd/blob/v3.6.14/scripts/build-binary.sh
 * - Unsigned checksums: `release.sh` beside it, and https://github.com/etcd-io/etcd/issues/12734
 * - Redirect to a signed URL without the file name: https://github.com/DataDog/documentation/pull/24206
 * - Its host: https://github.com/PyGithub/PyGithub/issues/3315
 */
export async function publishEtcd({ version, pack }: LayoutRequest): Promise<Layout> {
  const name = `etcd-v${version}-linux-amd64`;
  const archive = await pack('tar.gz', {
    [`${name}/etcd`]: 'etcd',
    [`${name}/etcdctl`]: 'etcdctl',
    [`${name}/etcdutl`]: 'etcdutl',
    [`${name}/README.md`]: '',
    [`${name}/Documentation/README.md`]: '',
  });
  const release = `https://github.com/etcd-io/etcd/releases/download/v${version}`;
  const assets = 'https://release-assets.githubusercontent.com/github-production-release-asset';
  const archiveUrl = `${assets}/1/archive?signature=1`;
  const checksumsUrl = `${assets}/1/checksums?signature=2`;
  return {
    archiveUrl,
    responses: {
      [`${release}/${name}.tar.gz`]: { status: 302, headers: { location: archiveUrl } },
      [`${release}/SHA256SUMS`]: { status: 302, headers: { location: checksumsUrl } },
      [archiveUrl]: archive,
      [checksumsUrl]: listChecksums({
        [`etcd-v${version}-darwin-amd64.zip`]: 'macOS',
        [`${name}.tar.gz`]: archive,
        [`etcd-v${version}-linux-arm64.tar.gz`]: 'arm64',
      }),
    },
  };
}

/**
 * Consul's release at HashiCorp.
 * - File names: https://github.com/hashicorp/docker-consul/blob/HEAD/0.X/Dockerfile
 * - Contents and checksum of 2.1.0: https://github.com/openxlings/xim-pkgindex/blob/7ee0cb3c42e9/pkgs/c/consul.lua
 * - HashiCorp's key, and binary signatures by its subkey: https://github.com/bgauduch/terraform-aws-cli/tree/HEAD/security
 */
export async function publishConsul({ version, pack }: LayoutRequest): Promise<Layout> {
  const signer = await createSigner({ subkey: 'sign' });
  const archive = await pack('zip', { consul: 'consul', 'LICENSE.txt': '' });
  const release = `https://releases.hashicorp.com/consul/${version}`;
  const archiveUrl = `${release}/consul_${version}_linux_amd64.zip`;
  const checksums = listChecksums({
    [`consul_${version}_darwin_amd64.zip`]: 'macOS',
    [`consul_${version}_linux_amd64.zip`]: archive,
    [`consul_${version}_linux_arm64.zip`]: 'arm64',
  });
  const signature = await signer.gpg(['--detach-sign', '--digest-algo=SHA256'], checksums);
  return {
    archiveUrl,
    signing: { signer, replaces: 'C874011F0AB405110D02105534365D9472D7468F' },
    pinned: { a9c9cdf1ed93bd29a9671b02e5433131f3f777bab16c076fcef712a2820bfe33: archive },
    responses: {
      [archiveUrl]: archive,
      [`${release}/consul_${version}_SHA256SUMS`]: checksums,
      [`${release}/consul_${version}_SHA256SUMS.sig`]: signature,
    },
  };
}

/**
 * A release of MongoDB 8.0.
 * - URLs: https://mongodb.com/docs/manual/tutorial/verify-mongodb-packages
 * - Platform and folders: https://www.mongodb.com/zh-cn/docs/v8.0/tutorial/install-mongodb-on-debian-tarball/
 * - Checksum file, and `.sig` in ASCII armour: https://github.com/mongodb/mongo/blob/132f7cee2d7e/evergreen/garasign_gpg_sign.sh
 * - Key: https://github.com/docker-library/mongo/blob/2c69a57b939a/versions.json
 * - The response for a missing file: https://github.com/mongodb-js/version-manager/issues/168
 */
export async function publishMongodb({ version, pack }: LayoutRequest): Promise<Layout> {
  const signer = await createSigner();
  const name = `mongodb-linux-x86_64-debian12-${version}`;
  const archive = await pack('tar.gz', {
    [`${name}/bin/mongod`]: 'mongod',
    [`${name}/bin/mongos`]: 'mongos',
  });
  const archiveUrl = `https://fastdl.mongodb.org/linux/${name}.tgz`;
  return {
    archiveUrl,
    signing: { signer, replaces: '4B0752C1BCA238C0B4EE14DC41DE058A4E7DCA05' },
    missing: { status: 403, headers: { server: 'AmazonS3', 'x-cache': 'Error from cloudfront' } },
    responses: {
      [archiveUrl]: archive,
      [`${archiveUrl}.sha256`]: listChecksums({ [`${name}.tgz`]: archive }),
      [`${archiveUrl}.sig`]: await signer.gpg(['--armor', '--detach-sign'], archive),
      'https://pgp.mongodb.com/server-8.0.asc': signer.key,
    },
  };
}

/**
 * Cassandra's release at Apache.
 * - URLs and the top folder: https://github.com/docker-library/cassandra/blob/7b9da8f4f58f/5.0/Dockerfile
 * - Inner folders, and checksums by Ant, which omits the file name: https://github.com/apache/cassandra/blob/000381ab1258/build.xml
 * - `.sha256`: https://github.com/apache/cassandra/blob/098ab9f044cd/doc/modules/cassandra/examples/BASH/curl_verify_sha.sh
 * - A copy of KEYS, with 285 kB of text, DSA keys and RSA keys:
 *   https://github.com/ansible-collections/community.cassandra/blob/HEAD/tests/integration/targets/setup_cassandra/files/KEYS
 * - The release manager's key and SHA-512: `cassandra-all-5.0.9.pom.asc` on Maven Central
 */
export async function publishCassandra({ version, pack }: LayoutRequest): Promise<Layout> {
  const signer = await createSigner({ subkey: 'encrypt' });
  const earlierKey = await formatKeysEntry(await createSigner({ algorithm: 'dsa1024' }));
  const earlierKeys = earlierKey.repeat(Math.ceil(285_000 / earlierKey.length));
  const name = `apache-cassandra-${version}`;
  const archive = await pack('tar.gz', {
    [`${name}/bin/cassandra`]: '',
    [`${name}/conf/cassandra.yaml`]: '',
    [`${name}/lib/${name}.jar`]: 'cassandra',
    [`${name}/pylib/setup.py`]: '',
    [`${name}/tools/lib/stress.jar`]: '',
  });
  const archiveUrl = `https://archive.apache.org/dist/cassandra/${version}/${name}-bin.tar.gz`;
  return {
    archiveUrl,
    signing: { signer, replaces: '7464AAD9068241C50BA6A26232F35CB2F546D93E' },
    responses: {
      [archiveUrl]: archive,
      [`${archiveUrl}.sha256`]: `${hash(archive)}\n`,
      [`${archiveUrl}.asc`]: await signer.gpg(['--armor', '--detach-sign', '--digest-algo=SHA512'], archive),
      'https://downloads.apache.org/cassandra/KEYS': `The developers' keys.\n\n${earlierKeys}${await formatKeysEntry(signer)}`,
    },
  };
}

async function formatKeysEntry(signer: Signer): Promise<string> {
  return `${String(await signer.gpg(['--list-sigs', signer.fingerprint]))}${signer.key}`;
}

function listChecksums(files: Readonly<Record<string, Buffer | string>>): string {
  return Object.entries(files)
    .map(([name, content]) => `${hash(content)}  ${name}\n`)
    .join('');
}

import { expect, test } from 'vitest';
import { folderWith, resolved } from '../testing/definitions.js';
import { checkDefinition } from './load.js';
import { resolveCluster } from './resolve.js';
import { recipeDigest, type ResolvedCluster, resolvedSchema } from './resolved.js';

const sha256 = 'a'.repeat(64);
const url = 'https://mirror.example.test/etcd.tgz';

async function resolve(service: object, prod: object = {}): Promise<ResolvedCluster> {
  const written = {
    name: 'orders',
    service: { name: 'etcd', version: '3.5.16', ...service },
    environments: { prod },
  };
  return (await resolveCluster(checkDefinition(written), 'prod', folderWith())).definition;
}

const digest = async (service: object, prod?: object) => recipeDigest(await resolve(service, prod));

test('the keys are normalized, overridden and stored', async () => {
  const source = { file: 'etcd.tgz', sha256 };
  const definition = await resolve(
    {
      source: { url, sha256: sha256.toUpperCase() },
      extensions: ['PostGIS', 'pgvector', 'postgis'],
      upgradeFrom: '17',
    },
    { service: { source }, image: { debian: 13 }, volume: { throughput: 750 } },
  );
  expect(definition.service).toEqual({
    ...resolved().service,
    source,
    extensions: ['pgvector', 'postgis'],
    upgradeFrom: 17,
  });
  expect([definition.image.debian, definition.volume.throughput]).toEqual([13, 750]);
  expect(resolvedSchema.parse(definition)).toEqual(definition);
});

test('each key gives another image, but an empty list or a moved archive does not', async () => {
  const services = [
    {},
    { source: { url, sha256 } },
    { source: { url, sha256: 'b'.repeat(64) } },
    { extensions: ['a'] },
    { upgradeFrom: 15 },
    { usesNodeRole: true },
  ];
  const digests = await Promise.all([
    ...services.map((one) => digest(one)),
    digest({}, { image: { debian: 13 } }),
  ]);
  expect(new Set(digests).size).toBe(7);
  expect(await digest({ usesNodeRole: false })).toBe(digests[0]);
  expect([await digest({ extensions: [] }), await digest({ source: { file: 'a', sha256 } })]).toEqual(
    digests.slice(0, 2),
  );
});

test.each([
  [{ source: { url } }, {}, 'service.source.sha256: '],
  [{ source: { sha256 } }, {}, 'either url or file'],
  [{ source: { url, file: 'a', sha256 } }, {}, 'either url or file'],
  [{ source: { url: 'etcd.tgz', sha256 } }, {}, 'use file'],
  [{ source: { url: 'https://ci:secret@example.test/a', sha256 } }, {}, 'must not contain credentials'],
  [{ source: { url, sha256 } }, { service: { version: '3.5.30' } }, 'is the archive of 3.5.16'],
  [{ extensions: ['$(id)'] }, {}, 'service.extensions[0]: '],
  [{}, { image: { debian: 'trixie' } }, 'image.debian: must be a whole number'],
  [{}, { volume: { throughput: 751 } }, 'raise volume.iops to 3004'],
  [{}, { volume: { throughput: 124 } }, 'from 125 to 1000'],
  [{}, { volume: { sizeGiB: 100, iops: 8_000, throughput: 1_001 } }, 'from 125 to 1000'],
  [{}, { volume: { type: 'gp2', throughput: 125 } }, 'cannot be set for gp2'],
  [{}, { adopted: 'a', backup: { maxAge: '1d' } }, 'backup: is not supported'],
  [{}, { backup: { maxAge: '26' } }, 'backup.maxAge: must be an age'],
  [{}, { backup: { maxAge: true } }, 'backup.maxAge: must be an age'],
  [{}, { adopted: 'a', pointInTimeRecovery: true }, 'pointInTimeRecovery: is not supported'],
])('the service keys %j with the overrides %j are refused', async (service, prod, message) => {
  await expect(resolve(service, prod)).rejects.toThrow(message);
});

test('an environment can turn off the age limit of backups', async () => {
  await expect(resolve({}, { backup: { maxAge: false } })).resolves.toHaveProperty('name');
});

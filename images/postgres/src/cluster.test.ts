import { checkDefinition, type ServiceImageRequest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { images } from '../cluster/index.js';
import { debianPostgres } from '../recipe/index.js';

const request = (keys: Partial<ServiceImageRequest>): ServiceImageRequest => ({
  version: images.defaultVersion,
  architecture: 'x86_64',
  settings: {},
  ...keys,
});

const isNotPatroni = ({ name }: { readonly name: string }): boolean => name !== 'patroni';

test.each([
  ['15.18', 12],
  ['15.20', 13],
  ['17.12', 13],
] as const)('%s without further keys keeps its packages and Debian %i', (version, debian) => {
  const { base, sources } = images.image(request({ version }));
  expect([base.name, sources?.filter(isNotPatroni)]).toEqual([
    `debian-${debian}-amd64-*`,
    debianPostgres[version].sources.filter(isNotPatroni),
  ]);
});

test.each([
  ['15.18', '15.21', 12],
  ['17.12', '17.13', 13],
])('from %s to %s on Debian %i only the server and its client change', (from, to, debian) => {
  const [before, after] = [from, to].map((version) => {
    const { base, parameters, sources } = images.image(
      request({ version, debian, extensions: ['pgvector'] }),
    );
    return {
      base,
      parameters,
      others: sources?.filter(({ name }) => name !== 'postgres' && name !== 'psql'),
    };
  });
  expect(after).toEqual(before);
});

test('an image for a major upgrade has the extensions for both versions, also on arm64', async () => {
  const image = images.image(
    request({ version: '18.9', upgradeFrom: 16, extensions: ['postgis'], architecture: 'arm64' }),
  );
  const { definition } = await checkDefinition(image, { file: 'test', folder: import.meta.dirname });
  const packages = definition.sources.flatMap(({ archive }) => archive ?? []);
  expect(new Set(packages.map(({ suite, architecture }) => `${suite} ${architecture}`))).toEqual(
    new Set(['trixie-pgdg-archive arm64']),
  );
  expect(packages.map((one) => `${one.package} ${one.version ?? ''}`.trim())).toEqual([
    'postgresql-18 18.9',
    'postgresql-client-18 18.9',
    'libpq5',
    'postgresql-16 16',
    'postgresql-client-16 16',
    'postgresql-18-postgis-3',
    'postgresql-18-postgis-3-scripts',
    'postgresql-16-postgis-3',
    'postgresql-16-postgis-3-scripts',
  ]);
});

test.each([
  ['18.6', '17.12', '17.10'],
  ['18.7', undefined, '17.10'],
])('%s gets a 17 whose data it can convert', (version, below, fallback) => {
  const { sources } = images.image(request({ version, upgradeFrom: 17 }));
  expect(sources?.find(({ name }) => name === 'postgres-before')).toMatchObject({
    archive: { below },
    variants: [{ version: fallback }],
  });
});

// Safety rule: Patroni 4.0.7 stops a healthy primary when etcd changes its leader.
test.each([{ version: '15.18' }, { version: '17.12' }, { architecture: 'arm64' }] as const)(
  '%j has Patroni 4.1.5',
  (keys) => {
    const patroni = images.image(request(keys)).sources?.find(({ name }) => name === 'patroni');
    expect(patroni?.variants).toMatchObject([{ version: '4.1.5' }]);
  },
);

// Safety rule: a newer minor version of etcd would prevent a rollback, and releases before 3.5.23 can corrupt their data.
test.each(['15.18', '15.20', '16.4', '17.12', images.defaultVersion])(
  '%s is accepted, and has etcd 3.5.30',
  (version) => {
    expect(images.problems(request({ version }))).toEqual([]);
    const etcd = images.image(request({ version })).sources?.find(({ name }) => name === 'etcd');
    expect(etcd?.variants.map((one) => one.version)).toEqual(['3.5.30']);
  },
);

test.each([
  [{ version: '14.20' }, 'service.version'],
  [{ version: '17' }, 'service.version'],
  [{ version: '17.12.0' }, 'service.version'],
  [{ upgradeFrom: 14 }, 'service.upgradeFrom'],
  [{ version: '17.12', upgradeFrom: 17 }, 'service.upgradeFrom'],
  [{ extensions: ['vector'] }, 'service.extensions'],
  [{ debian: 11 }, 'image.debian'],
])('%j is refused as %s', (keys, key) => {
  expect(images.problems(request(keys))).toMatchObject([{ key }]);
});

test('a setting cannot add a line to postgresql.conf', () => {
  expect(images.problems(request({ settings: { work_mem: '4MB\nfsync = off' } }))).toEqual([
    { key: 'service.settings.work_mem', message: 'must not contain a line break' },
  ]);
});

test("only the user postgres keeps the node's role", () => {
  const paths = images.image(request({})).files?.map(({ to }) => to) ?? [];
  expect(paths.filter((path) => path.endsWith('deny-role.conf'))).toEqual([
    '/etc/systemd/system/etcd.service.d/deny-role.conf',
  ]);
});

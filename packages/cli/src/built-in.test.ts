import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadDefinition, type ServiceImages } from '@moult/image-builder';
import {
  checkDefinition,
  definitionDigest,
  type LoadedDefinition,
  type ServiceImageRequest,
} from '@moult/image-builder/internal';
import { describe, expect, test } from 'vitest';
import { builtInServices } from './built-in.js';

type Choices = Partial<ServiceImageRequest>;

const recipes = new Map<string, ServiceImages | undefined>();
for (const { name, images } of builtInServices) recipes.set(name, await images?.());

function recipeOf(service: string): ServiceImages {
  const images = recipes.get(service);
  if (images === undefined) throw new Error(`${service} has no recipe`);
  return images;
}

function requestOf(service: string, choices: Choices): ServiceImageRequest {
  return { version: recipeOf(service).defaultVersion, settings: {}, architecture: 'x86_64', ...choices };
}

/** Loads a service's image definition as if it were in a folder outside the repository. */
function load(service: string, choices: Choices = {}): Promise<LoadedDefinition> {
  const place = { file: service, folder: join(tmpdir(), 'no-such-team') };
  return checkDefinition(recipeOf(service).image(requestOf(service, choices)), place);
}

function refusedKeys(service: string, choices: Choices): readonly string[] {
  return recipeOf(service)
    .problems(requestOf(service, choices))
    .map(({ key }) => key);
}

describe.each(['consul', 'etcd', 'postgres'])('%s', (service) => {
  test('the default version is accepted, and its clusters have client ports', async () => {
    expect(refusedKeys(service, {})).toEqual([]);
    const definition = await builtInServices.find(({ name }) => name === service)?.load();
    expect(definition?.provisioning?.clientPorts?.length).toBeGreaterThan(0);
  });

  test('settings are passed as JSON and applied by a drop-in; their order is irrelevant', async () => {
    const loaded = await load(service, { settings: { a: "it's $(true)", b: 1 } });
    expect(loaded.definition.parameters['SETTINGS']).toContain(`{"a":"it's $(true)","b":1`);
    expect(loaded.definition.files.map(({ to }) => to)).toContain(
      `/etc/systemd/system/${service}.service.d/settings.conf`,
    );
    const reordered = await load(service, { settings: { b: 1, a: "it's $(true)" } });
    expect(definitionDigest(reordered)).toBe(definitionDigest(loaded));
  });

  test("a base without owners may belong to Debian or to the team's account", async () => {
    const baseOf = async (base: Choices['base']): Promise<unknown> =>
      (await load(service, { base })).definition.base;
    expect(await baseOf({ name: 'hardened-*' })).toEqual({
      name: 'hardened-*',
      owners: ['136693071363', 'amazon', 'self'],
    });
    expect(await baseOf({ name: 'hardened-*', owners: ['1'] })).toEqual({
      name: 'hardened-*',
      owners: ['1'],
    });
  });
});

test.each([
  ['consul', '1.8.7'],
  ['etcd', '3.4.23'],
  ['etcd', '3.5.16'],
  ['etcd', '3.5.30'],
])(
  '%s %s has a Debian package of the same version, and an arm64 build of every source',
  async (service, version) => {
    const { definition: x86 } = await load(service, { version });
    const { definition: arm } = await load(service, { version, architecture: 'arm64' });
    expect(x86.sources[0]?.variants).toMatchObject([{ kind: 'debian', version }]);
    expect(arm).toMatchObject({
      instanceType: 't4g.small',
      base: { name: x86.base.name.replace('amd64', 'arm64') },
    });
    expect(arm.sources.map(({ variants }) => variants.length)).toEqual(x86.sources.map(() => 1));
    expect(JSON.stringify(arm.sources)).not.toContain('amd64');
    for (const { variants } of x86.sources) expect(JSON.stringify(arm)).not.toContain(variants[0]?.sha256);
  },
);

test.each([
  ['consul', '1.10.1', true],
  ['consul', '2.1.0+ent', true],
  ['consul', '1.7.9', false],
  ['consul', '2.2.0', false],
  ['etcd', '3.7.0', true],
  ['etcd', '3.5', false],
  ['etcd', 'v3.5.30', false],
  ['etcd', '3.10.0', false],
])('%s %s is supported: %s', (service, version, isSupported) => {
  expect(refusedKeys(service, { version })).toEqual(isSupported ? [] : ['service.version']);
});

test.each([
  [
    'consul',
    'log_level',
    ['acl', 'ACL', 'tls', 'verify_incoming', 'bootstrap_expect', 'leave_on_terminate', 'ports', 'data_dir'],
  ],
  [
    'etcd',
    'log-level',
    [
      'initial-cluster',
      'listen-client-urls',
      'data-dir',
      'Data-Dir',
      'client-transport-security',
      'pre-vote',
    ],
  ],
  [
    'postgres',
    'work_mem',
    ['max_connections', 'ssl', 'ssl_key_file', 'port', 'synchronous_commit', 'fsync', 'a=b'],
  ],
])('%s accepts %s and refuses the settings that Moult manages', (service, accepted, refused) => {
  const settings = Object.fromEntries([accepted, ...refused].map((key) => [key, 'x']));
  expect(refusedKeys(service, { settings })).toEqual(refused.map((key) => `service.settings.${key}`));
});

test('a PostgreSQL parameter cannot be a list', () => {
  expect(refusedKeys('postgres', { settings: { search_path: ['a'] } })).toEqual([
    'service.settings.search_path',
  ]);
});

test("Consul's recipe has the checksums of the released image", async () => {
  const { lock } = await loadDefinition(join(import.meta.dirname, '../../../images/consul/v3'));
  const released = Object.entries(lock?.files ?? {});
  expect(released).not.toEqual([]);
  for (const [url, { sha256 }] of released) expect(recipeOf('consul').checksums?.[url]?.sha256).toBe(sha256);
});

test.each(['cassandra', 'consul', 'etcd', 'mongodb'])(
  'service.source replaces every download of %s, without a fallback',
  async (service) => {
    const source = { url: 'https://mirror.example.test/linux-amd64.tgz', sha256: 'a'.repeat(64) };
    for (const architecture of ['x86_64', 'arm64'] as const) {
      const { sources } = (await load(service, { source, architecture })).definition;
      const variants = [{ kind: 'url', version: recipeOf(service).defaultVersion, ...source }];
      const names = service === 'etcd' ? ['etcd', 'etcdctl'] : [service];
      expect(sources).toEqual(names.map((name) => ({ name, variants })));
    }
  },
);

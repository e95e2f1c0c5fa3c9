import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { resolveDefinedCluster, loadClusters } from '@moult/operator/internal';
import { expect, onTestFinished, test } from 'vitest';
import { builtInServices } from '../built-in.js';
import { listServices } from '../command-line/services.js';
import { recordOutput } from '../output/say.js';
import { init } from './init.js';

const invocation = (folder: string, options = {}) => ({
  args: [],
  options,
  environment: {},
  services: builtInServices,
  folder,
});
const names = builtInServices.map(({ name }) => name);

async function emptyFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-init-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

async function prodOf(folder: string) {
  const [written] = await loadClusters(folder);
  return written && resolveDefinedCluster(invocation(folder), written, 'prod');
}

test.each(names)(
  'init %s writes a valid cluster with authentication, whose prod requires a rehearsal',
  async (name) => {
    const folder = await emptyFolder();
    await init(invocation(folder), name.toUpperCase());
    expect(await prodOf(folder)).toMatchObject({
      requireRehearsal: true,
      definition: { service: { name }, authentication: true },
    });
  },
);

test.each(names)('init %s sizes prod for the service', async (name) => {
  const folder = await emptyFolder();
  await init(invocation(folder), name);
  const { definition, images } = (await prodOf(folder)) ?? {};
  expect(definition?.instanceType).toMatch(/^[mr]\d/);
  expect(definition?.volume.sizeGiB).toBeGreaterThanOrEqual(images?.production?.minVolumeGiB ?? Infinity);
});

test.each(['kafka', 'zookeeper'])('init %s sizes prod for a described service', async (name) => {
  const folder = await emptyFolder();
  await init({ ...invocation(folder), services: listServices(folder) }, name);
  const text = await readFile(join(folder, 'moult.config.ts'), 'utf8');
  expect(text).toContain("prod: { instanceType: 'm7i.large', volume: { sizeGiB: 100 }");
});

test.each(names)('the default version of %s is not known to damage data', async (name) => {
  const folder = await emptyFolder();
  await init(invocation(folder), name);
  const cluster = await prodOf(folder);
  expect(cluster?.service.findDataDamage?.(cluster.definition.service.version)).toBeUndefined();
});

async function readWarnings(folder: string, name: string, options = {}): Promise<readonly string[]> {
  const lines: string[] = [];
  const ignore = () => undefined;
  using _ = recordOutput({ onMessage: (line) => lines.push(line), onData: ignore, onEvent: ignore });
  await init({ ...invocation(folder, options), services: listServices(folder) }, name);
  return lines.filter((line) => line.startsWith('warning:'));
}

test.each([...names, 'kafka', 'zookeeper'])(
  'init %s warns if, and only if, its default version has never run',
  async (name) => {
    const folder = await emptyFolder();
    const entry = listServices(folder).find((one) => one.name === name);
    const { defaultVersion = '', testedVersions = [] } = (await entry?.images?.()) ?? {};
    expect(testedVersions).not.toEqual([]);
    const warning: unknown = expect.stringContaining(`${name} ${defaultVersion} has never run`);
    expect(await readWarnings(folder, name)).toEqual(
      testedVersions.includes(defaultVersion) ? [] : [warning],
    );
  },
);

test.each([
  ['etcd', '3.5.16', 0],
  ['etcd', '3.5.17', 1],
  ['cassandra', '5.0.9+upgrading', 0],
])('init %s with the version %s prints %i warnings', async (name, serviceVersion, count) => {
  expect(await readWarnings(await emptyFolder(), name, { serviceVersion })).toHaveLength(count);
});

test.each(names)('the example of %s is valid', async (name) => {
  const folder = resolve(import.meta.dirname, '../../../../infra/examples', name);
  expect((await prodOf(folder))?.definition.service.name).toBe(name);
});

test('the file imports the package that is installed', async () => {
  const folder = await emptyFolder();
  await mkdir(join(folder, 'node_modules/@moult/source'), { recursive: true });
  await init(invocation(folder), 'etcd');
  expect(await readFile(join(folder, 'moult.config.ts'), 'utf8')).toContain("from '@moult/source'");
});

test('each environment gets a trust policy, in a new project and in an existing one', async () => {
  const [fresh, existing] = [await emptyFolder(), await emptyFolder()];
  await init(invocation(fresh, { ci: 'github' }), 'etcd');
  await init(invocation(existing), 'etcd');
  await init(invocation(existing, { ci: 'github' }), undefined);
  for (const folder of [fresh, existing])
    for (const environment of ['staging', 'prod'])
      expect(existsSync(join(folder, `.github/moult-trust-policy.${environment}.json`))).toBe(true);
});

test('an existing file is kept, and no other is written', async () => {
  const folder = await emptyFolder();
  await writeFile(join(folder, 'moult.config.ts'), 'mine');
  await expect(init(invocation(folder, { ci: 'github' }), 'etcd')).rejects.toThrow(
    'moult.config.ts already exists',
  );
  expect(existsSync(join(folder, '.github'))).toBe(false);
  await init(invocation(folder, { ci: 'github' }), undefined);
  expect(existsSync(join(folder, '.github/workflows/moult.yml'))).toBe(true);
  expect(await readFile(join(folder, 'moult.config.ts'), 'utf8')).toBe('mine');
});

test.each([
  [{}, /cache: npm }\n.*\n.*\n +npm ci/],
  [
    { 'pnpm-lock.yaml': "lockfileVersion: '9.0'" },
    /pnpm\/action-setup@v4\n +with: { version: 10 }[^]*cache: pnpm/,
  ],
  [{ 'pnpm-lock.yaml': "lockfileVersion: '6.0'" }, /version: 8 }/],
  [{ 'package.json': '{ "packageManager": "pnpm@9.1.0" }' }, /pnpm\/action-setup@v4\n +- uses/],
  [{ 'yarn.lock': '# yarn lockfile v1' }, /node-version: 26 }[^]*yarn install --frozen-lockfile/],
  [{ 'yarn.lock': '__metadata:\n  version: 8' }, /yarn install --immutable/],
  [{ 'package.json': '{ "packageManager": "yarn@4.5.0" }' }, /corepack enable\n.*yarn install --immutable/],
])('the workflow of a project with %j uses its package manager', async (files, steps) => {
  const folder = await emptyFolder();
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  await init(invocation(folder, { ci: 'github' }), undefined);
  expect(await readFile(join(folder, '.github/workflows/moult.yml'), 'utf8')).toMatch(steps);
});

test.each([
  [{ name: "x'; process.exit(1); '" }, 'etcd', 'name: must be 1 to 20'],
  [{ name: 'consul' }, 'etcd', 'name: is reserved'],
  [{ serviceVersion: '9.0.0' }, 'etcd', 'service.version: '],
  [{}, 'redis', 'Name one of the services'],
])('init with %j for %s is refused', async (options, service, message) => {
  const folder = await emptyFolder();
  await expect(init(invocation(folder, options), service)).rejects.toThrow(message);
  expect(existsSync(join(folder, 'moult.config.ts'))).toBe(false);
});

test('only a service without a leader may have another size than 3 or 5', async () => {
  const folder = await emptyFolder();
  const define = (service: { name: string; version: string }, nodes: number) =>
    resolveDefinedCluster(invocation(folder), { name: 'shop', service, nodes, environments: {} }, null);
  const cassandra = { name: 'cassandra', version: '5.0.9' };
  expect((await define(cassandra, 4)).definition.nodes).toBe(4);
  await expect(define(cassandra, 49)).rejects.toThrow(/nodes: must be a whole number from 3 to 48/);
  await expect(define({ name: 'etcd', version: '3.5.30' }, 4)).rejects.toThrow(/nodes: must be 3 or 5/);
});

test('etcd 3.4 is refused unless authentication is off', async () => {
  const folder = await emptyFolder();
  const cluster = { name: 'shop', service: { name: 'etcd', version: '3.4.23' }, environments: {} };
  await expect(resolveDefinedCluster(invocation(folder), cluster, null)).rejects.toThrow(
    /authentication: must be false/,
  );
  const open = await resolveDefinedCluster(invocation(folder), { ...cluster, authentication: false }, null);
  expect(open.definition.authentication).toBe(false);
});

test('keys that a service does not support are refused', async () => {
  const service = { name: 'etcd', version: '3.5.30', extensions: ['pgvector'], upgradeFrom: 3 };
  const cluster = { name: 'shop', service, image: { debian: 10 }, environments: {} };
  await expect(resolveDefinedCluster(invocation(await emptyFolder()), cluster, null)).rejects.toThrow(
    /service.extensions: is not supported[^]*service.upgradeFrom: is not supported[^]*image.debian: must be 12 or 13/,
  );
});

test.each([
  ['postgresql', {}, 'moult init postgres?'],
  ['mongo', {}, 'moult init mongodb?'],
  ['postgres', { serviceVersion: '17' }, 'must be an exact release of 15'],
])('init %s with %j names the remedy', async (service, options, remedy) => {
  await expect(init(invocation(await emptyFolder(), options), service)).rejects.toThrow(remedy);
});

test('a version without its patch level is refused for every service', async () => {
  for (const name of names)
    await expect(init(invocation(await emptyFolder(), { serviceVersion: '3' }), name)).rejects.toThrow(
      'service.version: must be an exact',
    );
});

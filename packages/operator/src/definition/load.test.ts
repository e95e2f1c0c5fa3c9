import { describe, expect, test } from 'vitest';
import { loadConfigFile } from '../account/settings/load.js';
import { folderWith, resolved } from '../testing/definitions.js';
import { differences } from './differences.js';
import { checkDefinition, loadClusters, selectCluster, selectClusters } from './load.js';
import { writeLockFile } from './lock-file.js';
import { resolveAccess, resolveCluster } from './resolve.js';
import { imageIdentity, recipeDigest } from './resolved.js';
import { settingsOf } from './settings.js';

const base = { name: 'orders', service: { name: 'etcd', version: '3.5.16' }, environments: { prod: {} } };
const source = (more: string): string =>
  `import { defineCluster } from '@moult/moult';\nconst base = ${JSON.stringify(base)};\n${more}\n`;
const folderOf = (more: string) => folderWith({ 'moult.config.ts': source(more) });
const resolve = async (changes: object, folder = folderWith()) =>
  resolveCluster(checkDefinition({ ...base, ...changes }), 'prod', folder);

describe('the configuration file', () => {
  test.each([
    'export const one = defineCluster(base);',
    'export default defineCluster(base);',
    'export const all = [defineCluster(base)];',
    'export const one = defineCluster(base); export default one;',
  ])('%s defines one cluster and no flat setting', async (text) => {
    const folder = folderOf(text);
    expect(await loadClusters(folder)).toEqual([base]);
    expect((await loadConfigFile(folder)).values).toEqual({});
  });

  test('flat settings keep their meaning beside a cluster', async () => {
    const folder = folderOf(
      "export const one = defineCluster(base); export default { region: 'eu-west-1' };",
    );
    expect((await loadConfigFile(folder)).values).toEqual({ region: 'eu-west-1' });
    expect(await loadClusters(folder)).toHaveLength(1);
  });

  test('a byte order mark and Windows line ends change nothing', async () => {
    const text = `\uFEFF${source('export const one = defineCluster(base);').replaceAll('\n', '\r\n')}`;
    expect(await loadClusters(folderWith({ 'moult.config.ts': text }))).toEqual([base]);
  });

  test('two clusters of one name are refused', async () => {
    const folder = folderOf('export const [a, b] = [defineCluster(base), defineCluster(base)];');
    await expect(loadClusters(folder)).rejects.toThrow('orders: name: two clusters have this name');
  });

  test('with several clusters, a changing command needs --cluster', () => {
    const all = [base, { ...base, name: 'billing', environments: { staging: {} } }];
    expect(() => selectCluster(all, { environment: 'prod' })).toThrow(
      'add --cluster with one of orders, billing',
    );
    expect(selectCluster(all, { environment: 'prod', cluster: 'orders' })).toBe(base);
    expect(selectClusters(all, { environment: 'prod' })).toEqual([base]);
    expect(() => selectClusters(all, { environment: 'constructor' })).toThrow('it has prod, staging');
  });
});

test.each([
  [{ node: 5 }, /orders: has no key node; use nodes/],
  [{ environments: { prod: { nodes: '3' } } }, /environments\.prod\.nodes: must be a number/],
  [{ environments: {} }, /environments: must name at least one/],
  [{ service: { name: 'etcd', version: 'latest' } }, /service\.version: must be an exact version/],
  [{ tags: { 'cost center': 'a' } }, /tags\.cost center: .*without spaces or slashes/],
  [{ tags: { 'moult:cluster': 'other' } }, /tags\.moult:cluster: is reserved/],
  [{ tags: { team: 'a', Team: 'b' } }, /tags\.Team: differs from another key only in case/],
  [{ tags: { team: '${file("x")}' } }, /tags\.team: a value may have/],
  [{ image: { files: [{ from: 'gone', to: '/etc/x' }] } }, /image\.files\[0\]\.from: gone cannot be read/],
  [{ image: { id: 'ami-0123456789abcdef0' } }, /image\.id: is only for adopted clusters/],
  [{ adopted: 'orders-etcd' }, /image\.id: an adopted cluster needs/],
  [{ network: { subnets: ['subnet-01234567'] } }, /orders in prod: network\.subnets: must be three subnets/],
  [{ clients: ['everybody'] }, /orders in prod: clients: /],
  [{ volume: { type: 'io2' } }, /volume\.iops: is required/],
  [{ volume: { type: 'gp2', iops: 3_000 } }, /volume\.iops: cannot be set for gp2/],
  [{ volume: { iops: 1_000 } }, /volume\.iops: must be from 3000 to 80000 for gp3/],
  [{ volume: { iops: 6_000 } }, /volume\.iops: can be at most 4000 for 8 GiB of gp3.* to 12\./],
  [{ volume: { type: 'io1', iops: 401 } }, /volume\.iops: can be at most 400 /],
  [{ volume: { type: 'io1', iops: 64_001, sizeGiB: 2_000 } }, /volume\.iops: must be from 100 to 64000/],
  [{ volume: { type: 'io2', iops: 8_001 } }, /volume\.iops: can be at most 8000 /],
  [{ volume: { type: 'io2', iops: 100, sizeGiB: 3 } }, /volume\.sizeGiB: must be at least 4 for io2/],
  [{ rollout: { bakeMs: -1 } }, /rollout: bakeMs/],
])('the mistake %j is reported with its key', async (changes, message) => {
  await expect(resolve(changes)).rejects.toThrow(message);
});

test.each([
  { sizeGiB: 1, iops: 3_000 },
  { sizeGiB: 160, iops: 80_000 },
  { type: 'io1', iops: 400 },
  { type: 'io2', sizeGiB: 256, iops: 256_000 },
])('the volume %j is within the limits of EBS', async (volume) => {
  expect((await resolve({ volume })).definition.volume).toMatchObject(volume);
});

describe('resolving', () => {
  test('every omitted key has its default, whatever the letter case', async () => {
    const { definition } = await resolve({ service: { name: 'Etcd', version: 'v3.5.16' }, nodes: undefined });
    expect(definition).toEqual(resolved());
  });

  test('an environment merges objects and replaces lists', async () => {
    const prod = { service: { version: '3.5.30' }, tags: { tier: '1' }, clients: ['10.1.0.0/16'] };
    const { definition } = await resolve({
      tags: { team: 'a' },
      clients: ['10.2.0.0/16'],
      environments: { prod },
    });
    expect(definition).toEqual(
      resolved('3.5.30', { tags: { team: 'a', tier: '1' }, clients: ['10.1.0.0/16'] }),
    );
  });

  test('defaults are explicit settings, so that removing a line restores them', () => {
    expect(settingsOf(resolved(), 'prod')).toMatchObject({
      instanceType: 't3.small',
      strategy: 'swap',
      clients: ['group'],
      hostedZone: 'none',
    });
    const network = { subnets: ['a', 'b', 'c'], hostedZone: 'Z1' };
    expect(settingsOf(resolved('3.5.16', { network }), 'prod')).toMatchObject({
      publicAddresses: false,
      reserveAddresses: false,
      domain: 'orders.prod',
    });
  });

  test("a file's content is part of the recipe, and its path is not", async () => {
    const folder = folderWith({ a: 'one', b: 'one', c: 'two' });
    const recipe = async (from: string) =>
      recipeDigest((await resolve({ image: { files: [{ from, to: '/etc/x' }] } }, folder)).definition);
    expect(await recipe('b')).toBe(await recipe('a'));
    expect(await recipe('c')).not.toBe(await recipe('a'));
  });

  test("a script's line ends do not change the recipe", async () => {
    const folder = folderWith({ unix: 'true\n', windows: '\uFEFFtrue\r\n' });
    const recipe = async (script: string) =>
      recipeDigest((await resolve({ image: { scripts: [script] } }, folder)).definition);
    expect(await recipe('windows')).toBe(await recipe('unix'));
  });

  test('an unfinished edit does not keep a command from locating the cluster', async () => {
    const edit =
      "{ ...base, nodes: 4, image: { scripts: ['gone'] }, environments: { prod: { region: 'eu-west-1', node: 1 } } }";
    const folder = folderWith({
      'moult.config.ts': source(`export default defineCluster(${edit});`),
      'moult.lock.json': '<<<<<<<',
    });
    const written = selectCluster(await loadClusters(folder, 'access'), { environment: 'prod' });
    expect(resolveAccess(written, 'prod', folder)).toMatchObject({
      access: { region: 'eu-west-1' },
      definition: { name: 'orders' },
    });
  });

  test('the lock file of image.folder pins the image, and a refresh is a change', async () => {
    const folder = folderWith();
    const refreshed = '2026-01-02T03:04:05Z';
    const pinned = {
      imageId: 'ami-01234567',
      account: '1',
      region: 'r',
      serviceVersion: '3.5.16',
      base: 'b',
      refreshed,
    };
    await writeLockFile(folder, { orders: { [recipeDigest(resolved())]: pinned } });
    const target = await resolve({ image: { folder } });
    expect(target.pinned).toEqual(pinned);
    expect(imageIdentity(target.definition)).not.toEqual(imageIdentity(resolved()));
    expect(differences(resolved(), target.definition)).toEqual([`image.refreshed: not set → "${refreshed}"`]);
    expect(
      (await resolve({ image: { folder }, service: { name: 'etcd', version: '3.5.30' } })).pinned,
    ).toBeNull();
  });
});

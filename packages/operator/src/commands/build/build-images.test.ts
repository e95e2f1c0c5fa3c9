import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Image } from '@aws-sdk/client-ec2';
import { tagRecord } from '@moult/image-builder/internal';
import { describe, expect, test } from 'vitest';
import type { ClusterDefinition } from '../../account/settings/define-cluster.js';
import { buildProject } from '../../testing/build-project.js';
import { MemoryImages } from '../../testing/memory-images.js';

const original = 'ami-00000001';
const other = '222222222222';
const keyIn = (region: string): string => `arn:aws:kms:${region}:111111111111:key/images`;
const next = { name: 'etcd', version: '3.5.30' };
const regions = { environments: { staging: {}, prod: { region: 'ap-south-1' } } };
const accounts = { environments: { staging: { kmsKey: keyIn('eu-north-1') }, prod: { account: other } } };
const refreshAdvice = { reasons: ['image-not-found'], next: expect.stringContaining('--refresh') as string };

async function defined(...clusters: readonly Partial<ClusterDefinition>[]) {
  const project = await buildProject();
  await project.define(...clusters);
  return { project, cloud: new MemoryImages() };
}

describe('the lock file', () => {
  test('environments with one recipe get one image, which is never rebuilt', async () => {
    const { project, cloud } = await defined({});
    expect(await project.build(cloud)).toContain('next: git add moult.lock.json');
    expect(await project.build(cloud)).not.toContain('next:');
    expect([cloud.builds.length, cloud.changes]).toEqual([1, []]);
    expect(await project.pins()).toMatchObject([
      { imageId: original, account: cloud.account, region: 'eu-north-1' },
    ]);
    expect((await project.pins())[0]?.guestScripts).toHaveProperty(['/usr/lib/moult/configure']);
  });

  test('--refresh builds another version of the image, and its copy has that version too', async () => {
    const { project, cloud } = await defined(regions);
    await project.build(cloud, 'staging');
    await project.build(cloud, undefined, { refresh: true });
    const [before, after] = cloud.builds.map(({ version }) => version);
    expect(after).not.toBe(before);
    expect(await project.pins()).toMatchObject([
      { imageId: 'ami-00000002', refreshed: expect.any(String) as string },
    ]);
    expect(tagRecord(cloud.images.get('ami-00000003')?.Tags)['moult:version']).toBe(after);
  });

  test('an image that two clusters share is tagged for both, so that pruning asks both', async () => {
    const { project, cloud } = await defined({}, { name: 'billing' });
    let first: ReturnType<typeof cloud.bake> | undefined;
    const { account, ec2 } = cloud;
    await project.build({ account, ec2, bake: (...request) => (first ??= cloud.bake(...request)) });
    expect(tagRecord(cloud.images.get(original)?.Tags)).toMatchObject({
      'moult:built-for:orders': 'true',
      'moult:built-for:billing': 'true',
    });
  });

  test('--locked builds nothing and keeps unused pins', async () => {
    const { project, cloud } = await defined({
      environments: { staging: { service: { version: '3.5.30' } }, prod: {} },
    });
    await expect(project.build(cloud, 'prod', { locked: true })).rejects.toMatchObject({
      reasons: ['image-not-found'],
    });
    expect(cloud.builds).toEqual([]);
    await project.build(cloud);
    await project.define({});
    await project.build(cloud, 'prod', { locked: true });
    expect(await project.pins()).toHaveLength(2);
  });

  test('unused pins are dropped, but not those of another environment or cluster', async () => {
    const environments = { staging: {}, prod: { service: { version: '3.5.36' } } };
    const { project, cloud } = await defined({ environments }, { name: 'carts' });
    await project.build(cloud);
    await project.define({ environments, service: next }, { name: 'carts', service: next });
    await project.build(cloud, 'staging', { cluster: 'orders' });
    const versions = async (name: string) => (await project.pins(name)).map((pin) => pin.serviceVersion);
    expect([await versions('orders'), await versions('carts')]).toEqual([['3.5.36', '3.5.30'], ['3.5.16']]);
  });

  test('an image with another version of the service is not pinned', async () => {
    const { project, cloud } = await defined({});
    cloud.obtained = '3.4.23';
    await expect(project.build(cloud)).rejects.toMatchObject({ reasons: ['source'] });
    expect(await project.pins()).toEqual([]);
  });

  test('a stale read that still shows the image as a candidate is repeated', async () => {
    const { project, cloud } = await defined({});
    await project.build(cloud);
    cloud.tag(original, { 'moult:status': 'candidate' });
    cloud.queried.length = 0;
    const running = project.build(cloud);
    await expect.poll(() => cloud.queried).toContain(original);
    cloud.tag(original, { 'moult:status': 'tested' });
    expect(await running).toContain(`${original} is available`);
  });

  test('an adopted cluster is skipped', async () => {
    const { project, cloud } = await defined({ image: { id: original }, adopted: 'legacy' });
    expect(await project.build(cloud, 'prod')).toMatch(/^orders in prod: skipped/);
    expect(cloud.builds).toEqual([]);
  });

  test('new tags go on the pinned image and its snapshot, without a build', async () => {
    const { project, cloud } = await defined({ tags: { team: 'payments' } });
    await project.build(cloud);
    await project.define({
      environments: { staging: { tags: { stage: 'a' } }, prod: { tags: { stage: 'b' } } },
    });
    await project.build(cloud);
    expect(cloud.builds).toMatchObject([{ tags: { team: 'payments' } }]);
    expect(cloud.changes).toMatchObject([
      { input: { Resources: [original, 'snap-00000001'], Tags: [{ Key: 'stage', Value: 'a' }] } },
    ]);
  });
});

describe('another region', () => {
  test('gets one encrypted copy, with the tags that apply needs', async () => {
    const kmsKey = keyIn('ap-south-1');
    const { project, cloud } = await defined({
      environments: { staging: {}, prod: { region: 'ap-south-1', kmsKey } },
    });
    await project.build(cloud, 'prod');
    await project.build(cloud, 'prod');
    const input = { SourceImageId: original, SourceRegion: 'eu-north-1', Encrypted: true, KmsKeyId: kmsKey };
    expect(cloud.changes).toMatchObject([{ action: 'CopyImage', region: 'ap-south-1', input }]);
    expect(tagRecord(cloud.images.get('ami-00000002')?.Tags)).toMatchObject({
      'moult:copy-of': original,
      'moult:sources': 'etcd=url:3.5.16:0',
      'moult:vpc-blocks': 'all',
    });
  });

  test('a failed copy is reported and replaced', async () => {
    const { project, cloud } = await defined(regions);
    cloud.copyState = 'failed';
    await expect(project.build(cloud)).rejects.toMatchObject({ reasons: ['launch'] });
    cloud.copyState = 'available';
    await project.build(cloud);
    expect(cloud.changes).toHaveLength(2);
  });

  test('the pending copy of a killed run is awaited', async () => {
    const { project, cloud } = await defined(regions);
    await project.build(cloud, 'staging');
    const copy: Image = { ImageId: 'ami-000000ff', State: 'pending' };
    cloud.images.set('ami-000000ff', copy);
    cloud.tag('ami-000000ff', {
      'moult:copy-of': original,
      'moult:status': 'tested',
      'moult:built-for:orders': 'true',
    });
    const resumed = project.build(cloud, 'prod');
    await expect.poll(() => cloud.queried).toContain(copy.ImageId);
    copy.State = 'available';
    expect(await resumed).toContain('ami-000000ff is available');
    expect(cloud.changes).toEqual([]);
  });

  test('a key of the wrong region is refused', async () => {
    const { project, cloud } = await defined({ ...regions, kmsKey: keyIn('eu-north-1') });
    await expect(project.build(cloud)).rejects.toMatchObject({ reasons: ['invalid-definition'] });
    expect(cloud.changes).toEqual([]);
  });

  test('a revoked copy is reported', async () => {
    const { project, cloud } = await defined(regions);
    await project.build(cloud);
    cloud.tag('ami-00000002', { 'moult:status': 'revoked' });
    await expect(project.build(cloud)).rejects.toMatchObject(refreshAdvice);
  });
});

test.each([
  ['copied', regions],
  ['shared', accounts],
])('a revoked or missing original is not %s or rebuilt', async (_, definition) => {
  const { project, cloud } = await defined(definition);
  await project.build(cloud, 'staging');
  cloud.tag(original, { 'moult:status': 'revoked' });
  await expect(project.build(cloud, 'prod')).rejects.toMatchObject(refreshAdvice);
  cloud.images.clear();
  await expect(project.build(cloud, 'prod')).rejects.toMatchObject(refreshAdvice);
  expect([cloud.builds.length, cloud.changes]).toEqual([1, []]);
});

describe('another account', () => {
  test('needs a key before anything is built, even if it is not selected', async () => {
    const { project, cloud } = await defined({ environments: { staging: {}, prod: { account: other } } });
    await expect(project.build(cloud, 'staging')).rejects.toThrow('environments.staging.kmsKey');
    expect(cloud.builds).toEqual([]);
  });

  test('gets permission for the image and its snapshot, and is told to make the copy', async () => {
    const { project, cloud } = await defined(accounts);
    expect(await project.build(cloud)).toMatch(/next: npx moult build prod --cluster orders$/);
    expect(cloud.builds).toMatchObject([{ kmsKey: keyIn('eu-north-1') }]);
    expect(cloud.changes.slice(1).map(({ input }) => input)).toEqual([
      { ImageId: original, LaunchPermission: { Add: [{ UserId: other }] } },
      { SnapshotId: 'snap-00000001', CreateVolumePermission: { Add: [{ UserId: other }] } },
    ]);
  });

  test('its own recipe is not built with these credentials', async () => {
    const { project, cloud } = await defined({ environments: { prod: { account: other } } });
    expect(await project.build(cloud)).toContain(`credentials of the account ${other}`);
    await expect(project.build(cloud, 'prod')).rejects.toMatchObject({ reasons: ['other-account'] });
    expect(cloud.builds).toEqual([]);
  });
});

test.each(['js', 'ts'])(
  'a cluster uses the pin of an installed package (%s), and never writes there',
  async (extension) => {
    const [source, cloud] = [await buildProject(), new MemoryImages()];
    const write = (folder: string, name: string, text: string) => writeFile(join(folder, name), text);
    const config = (from: string, more: string) =>
      `import { defineCluster } from '@moult/moult';
     import { orders } from '${from}';
     export const cluster = defineCluster({ ...orders, region: 'eu-north-1', ${more} });`;
    await write(
      source.folder,
      'package.json',
      JSON.stringify({ type: 'module', exports: `./orders.${extension}` }),
    );
    await write(source.folder, 'agent.sh', 'true');
    await write(
      source.folder,
      `orders.${extension}`,
      `export const orders = { name: 'orders', service: { name: 'etcd', version: '3.5.16' },
       image: { folder: import.meta.dirname, scripts: ['agent.sh'] } };`,
    );
    await write(
      source.folder,
      'moult.config.ts',
      config(`./orders.${extension}`, 'environments: { images: {} }'),
    );
    await source.build(cloud);

    const project = await buildProject();
    const installed = join(project.folder, 'node_modules/@acme/images');
    await mkdir(installed, { recursive: true });
    await cp(source.folder, installed, { recursive: true });
    const lockText = (folder: string) => readFile(join(folder, 'moult.lock.json'), 'utf8');
    const use = (more: string) => write(project.folder, 'moult.config.ts', config('@acme/images', more));
    await use('environments: { prod: { nodes: 5 } }');
    expect(await project.build(cloud)).toContain(`${original} is available`);
    await expect(project.build(cloud, 'prod', { refresh: true })).rejects.toThrow(
      'repository of that package',
    );
    await use("environments: { prod: { service: { version: '3.5.30' } } }");
    await expect(project.build(cloud)).rejects.toThrow('repository of that package');
    // After this edit, no environment uses the image that the installed package's lock file pins.
    await use(`environments: { prod: { service: { version: '3.5.30' } },
    local: { image: { folder: '.', scripts: [] } } }`);
    await project.build(cloud, 'local');
    expect(await lockText(installed)).toBe(await lockText(source.folder));
    expect(cloud.builds).toHaveLength(2);
  },
);

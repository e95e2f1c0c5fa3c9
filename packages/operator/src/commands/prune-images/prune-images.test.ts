import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ClusterDefinition } from '../../account/settings/define-cluster.js';
import { named } from '../../testing/aws-clients.js';
import { buildProject } from '../../testing/build-project.js';
import { PrunedAccount } from '../../testing/pruned-account.js';

const [home, far, third] = ['eu-north-1', 'ap-south-1', 'us-west-2'];
const spare = 'among the newest 1 unused images of orders';
const pinned = 'moult.lock.json pins it for orders';

/** A project after six weekly refreshes. `image(N)` is the image of week N in a region. */
async function refreshed(environments: ClusterDefinition['environments'] = { prod: {} }) {
  const [project, account] = [await buildProject(), new PrunedAccount()];
  await project.define({ environments });
  const lockFile = join(project.folder, 'moult.lock.json');
  const locks: string[] = [];
  for (let week = 1; week <= 6; week += 1) {
    await project.build(account, undefined, { refresh: true });
    locks.push(await readFile(lockFile, 'utf8'));
  }
  const ids = new Map([home, far, third].map((name) => [name, [...account.region(name).images.keys()]]));
  const image = (week: number, region = home): string => ids.get(region)?.[week - 1] ?? '';
  const weeks = (kept: object, region = home): number[] =>
    [1, 2, 3, 4, 5, 6].filter((week) => image(week, region) in kept);
  const prune = (region = home) => account.prune(project, region);
  return { project, account, here: account.region(home), lockFile, locks, image, weeks, prune };
}

/** Like {@link refreshed}, with every image applied to prod. */
async function applied() {
  const setup = await refreshed();
  for (let week = 1; week <= 6; week += 1) setup.here.apply('prod', setup.image(week));
  return setup;
}

const withoutOwner = ({ 'moult:built-for:orders': _owner, ...tags }: Readonly<Record<string, string>>) =>
  tags;

describe('the images of a defined cluster', () => {
  test('are removed, except the current one, that of a rollback and the newest unused one', async () => {
    const { image, prune } = await applied();
    expect(await prune()).toEqual({
      [image(6)]: 'in use',
      [image(5)]: 'a rollback of prod/orders needs it',
      [image(4)]: spare,
    });
  });

  test('are removed if they were never applied, or have an earlier recipe, but the pin stays', async () => {
    const { project, account, image, prune } = await refreshed();
    await project.define({ environments: { prod: {} }, service: { name: 'etcd', version: '3.5.30' } });
    await project.build(account);
    const imageId = (await project.pins())[0]?.imageId ?? '';
    expect(await prune()).toEqual({ [imageId]: pinned, [image(6)]: spare });
  });

  test('are recognized by the launch template if they lack the tag, unless a release owns them', async () => {
    const { here, image, weeks, prune } = await applied();
    for (const id of here.images.keys()) here.retag(id, withoutOwner);
    here.retag(image(1), (tags) => ({ ...tags, 'moult:version': 'v1' }));
    expect(weeks(await prune())).toEqual([1, 4, 5, 6]);
  });

  test('stay if the last run, a data volume or an adopted definition names them', async () => {
    const { project, here, image, prune } = await applied();
    const from = { release: 'orders', imageId: image(1) };
    const run = { run: 'a', intent: 'upgrade', release: 'orders', by: 'ada', since: '', from };
    here.store.objects.set('moult/_adopted/legacy/current.json', JSON.stringify(run));
    const lastUse = { Key: 'moult:last-use', Value: `vol-1 orders ${image(2)} 3.5.16` };
    here.volumes.push({ VolumeId: 'vol-1', Tags: [lastUse] });
    await project.define(
      { environments: { prod: {} } },
      { name: 'old', image: { id: image(3) }, environments: { prod: { adopted: 'legacy' } } },
    );
    expect(await prune()).toMatchObject({
      [image(1)]: 'a rollback of _adopted/legacy needs it',
      [image(2)]: 'the data on vol-1 last ran on it',
      [image(3)]: 'the definition of old names it',
    });
  });

  test('stay in an older version of a template that is not in the stack, whatever its tags', async () => {
    const { here, image, weeks, prune } = await applied();
    const tags = { 'moult:environment': 'prod', 'moult:cluster': 'orders' };
    for (const week of [1, 6]) here.addTemplateVersion('lt-team', image(week), tags);
    expect(weeks(await prune())).toEqual([1, 4, 5, 6]);
  });

  test('stay in all template versions if no record says where a rollback leads', async () => {
    const { here, weeks, prune } = await applied();
    here.store.objects.delete('moult/prod/orders/definition.json');
    here.backUp('prod/orders', 'ami-0000dead');
    expect(weeks(await prune())).toEqual([1, 2, 3, 4, 5, 6]);
  });
});

describe('an image that cannot be judged stays', () => {
  test('if it is newer than the pin of an outdated checkout', async () => {
    const { lockFile, locks, weeks, prune } = await refreshed();
    await writeFile(lockFile, locks[2] ?? '');
    expect(weeks(await prune())).toEqual([2, 3, 4, 5, 6]);
  });

  test('if it was also built for a cluster of another project', async () => {
    const { here, image, prune } = await applied();
    here.retag(image(1), (tags) => ({ ...tags, 'moult:built-for:billing': 'true' }));
    expect((await prune())[image(1)]).toBe('cannot be judged: this project does not define billing');
  });

  test('if another project has a cluster of the same name, unlike a rehearsal', async () => {
    const { here, image, weeks, prune } = await applied();
    const tags = { 'moult:environment': 'team-b', 'moult:cluster': 'orders' };
    here.addTemplateVersion('lt-other', image(6), tags);
    expect(weeks(await prune())).toEqual([1, 2, 3, 4, 5, 6]);
    here.templates.delete('lt-other');
    here.addTemplateVersion('lt-other', image(6), { ...tags, 'moult:expires': '2020-01-01T00:00:00Z' });
    expect(weeks(await prune())).toEqual([4, 5, 6]);
  });

  test.each([
    'moult/prod/orders/definition.json',
    'moult/prod/orders/current.json',
    'moult/other/kv/backups/20200101-000000/manifest.json',
    'terraform/prod/orders',
  ])('if a record is damaged: %s', async (key) => {
    const { here, prune } = await applied();
    here.store.objects.set(key, '{');
    await expect(prune()).rejects.toThrow(key);
    expect(here.images.size).toBe(6);
  });

  test('if the lock file is damaged', async () => {
    const { here, lockFile, prune } = await applied();
    await writeFile(lockFile, '<<<<<<< HEAD');
    await expect(prune()).rejects.toThrow('moult.lock.json');
    expect(here.images.size).toBe(6);
  });
});

describe('a backup keeps its image', () => {
  const because = 'the backup 20200101-000000 of prod/orders needs it';
  const threeRegions = { staging: {}, prod: { region: third }, standby: { region: far } };

  test('until it is deleted, whichever cluster it belongs to', async () => {
    const { here, image, weeks, prune } = await applied();
    here.backUp('prod/orders', image(1));
    here.backUp('gone/kv', image(2));
    expect(weeks(await prune())).toEqual([1, 2, 4, 5, 6]);
  });

  test('as a copy in the destination, where no cluster exists, while the source is unreachable', async () => {
    const { account, here, image, prune } = await refreshed({ prod: {}, standby: { region: far } });
    account.region(far).backUp('prod/orders', image(2));
    here.outage = named('TimeoutError', 'timed out');
    expect(await prune(far)).toEqual({
      [image(6, far)]: pinned,
      [image(5, far)]: spare,
      [image(2, far)]: because,
    });
  });

  test.each([
    ['another copy', far],
    ['the original', home],
  ])('if the source runs a copy, and the destination has %s', async (_, destination) => {
    const { account, image, weeks, prune } = await refreshed(threeRegions);
    account.region(destination).backUp('prod/orders', image(2, third));
    expect(weeks(await prune(destination), destination)).toEqual([2, 5, 6]);
  });

  test.each(['unreachable', 'deleted', 'undefined'])(
    'and all others, if the image of its source cannot be traced: %s',
    async (fault) => {
      const { account, image, weeks, prune } = await refreshed(threeRegions);
      account.region(far).backUp(fault === 'undefined' ? 'gone/orders' : 'prod/orders', image(2, third));
      if (fault === 'unreachable') account.region(third).outage = named('TimeoutError', 'timed out');
      if (fault === 'deleted') account.region(third).images.delete(image(2, third));
      const kept = await prune(far);
      expect(weeks(kept, far)).toEqual([1, 2, 3, 4, 5, 6]);
      expect(kept[image(1, far)]).toContain(`needs ${image(2, third)}, whose original is unknown`);
    },
  );
});

test('a copy stays if another project has reused it', async () => {
  const [orders, billing, account] = [await buildProject(), await buildProject(), new PrunedAccount()];
  const environments = { prod: { region: 'eu-north-1' }, dr: { region: 'ap-south-1' } };
  await orders.define({ environments });
  await billing.define({ name: 'billing', environments });
  await orders.build(account);
  const [imageId = ''] = account.region('eu-north-1').images.keys();
  const [copy = ''] = account.region('ap-south-1').images.keys();
  const bake = () => Promise.resolve({ imageId, base: { imageId: 'ami-00000000', name: 'debian-12' } });
  await billing.build({ account: account.account, ec2: account.ec2, bake });
  for (let count = 0; count < 3; count += 1) await orders.build(account, undefined, { refresh: true });
  await account.prune(orders, 'ap-south-1');
  expect([...account.region('ap-south-1').images.keys()]).toContain(copy);
});

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BackupStore } from '@moult/aws/internal';
import { describe, expect, test } from 'vitest';
import { readLockFile } from '../definition/lock-file.js';
import { recipeDigest } from '../definition/resolved.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { readDeployment, releaseName } from './deployment-record.js';
import { readSavedPlan } from '../commands/apply/saved-plan.js';

const released = join(import.meta.dirname, '../../../../tools/testdata/released');
const commits = readdirSync(released).filter((commit) =>
  existsSync(join(released, commit, 'moult.lock.json')),
);
const place = { bucket: 'state', prefix: 'moult/dev/etcd/' };

describe.each(commits)('a cluster that was defined with %s', (commit) => {
  const folder = join(released, commit);
  const json = (name: string) =>
    JSON.parse(readFileSync(join(folder, name), 'utf8')) as Record<string, unknown>;
  const store = new MemoryObjects();
  for (const [key, text] of Object.entries(json('defined-state-bucket.json')))
    store.objects.set(key, String(text));
  const stored = (name: string) =>
    JSON.parse(store.objects.get(place.prefix + name) ?? '') as Record<string, unknown>;

  test('its recorded definitions are read whole, and keep their pinned image and release name', async () => {
    const record = await readDeployment({ s3: store.client(), place });
    expect(record).toEqual(stored('definition.json'));
    if (record === null) throw new Error('there is no record');
    const lock = await readLockFile(folder);
    expect(lock).toEqual(json('moult.lock.json')['clusters']);
    expect(lock['etcd']?.[recipeDigest(record.current.definition)]?.imageId).toBe(record.current.imageId);
    expect(releaseName(record.current)).toBe(stored('current.json')['release']);
  });

  test('its saved plan is read', async () => {
    expect(await readSavedPlan(join(folder, 'saved-plan.json'))).toEqual(json('saved-plan.json')['basis']);
  });

  test('its backup is listed', async () => {
    const { complete } = await new BackupStore(store.client(), place, {} as never).list();
    expect(complete).toEqual([stored(`backups/${complete[0]?.id ?? ''}/manifest.json`)]);
  });
});

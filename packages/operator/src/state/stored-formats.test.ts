import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { readLockFile } from '../definition/lock-file.js';
import { readRehearsalRecord } from '../definition/rehearsal-record.js';
import { imageIdentity, recipeDigest } from '../definition/resolved.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { readDeployment, releaseName } from './deployment-record.js';
import { readSavedPlan } from '../commands/apply/saved-plan.js';

const folder = resolve(import.meta.dirname, '../../testdata/defined');

// The digests must stay stable: if they changed, every lock file entry would be lost and every instance would be replaced.
test('a stored definition keeps its pin, its image and its release name', async () => {
  const store = new MemoryObjects();
  store.objects.set('definition.json', await readFile(join(folder, 'definition.json'), 'utf8'));
  const record = await readDeployment({ s3: store.client(), place: { bucket: 'state', prefix: '' } });
  if (record === null) throw new Error('there is no record');
  const { definition } = record.current;
  expect(recipeDigest(definition)).toBe('2d25329cbd4641f5c3453852938d9b4065b3e448440c3f77b3d557c454d9a813');
  expect(imageIdentity(definition).version).toMatchInlineSnapshot(`"3.5.16-69f704ece7"`);
  expect(releaseName(record.current)).toMatchInlineSnapshot(`"orders-3.5.16-980a99eb"`);
});

test('a stored lock file, saved plan and rehearsal record are read', async () => {
  expect(Object.values((await readLockFile(folder))['orders'] ?? {})).toMatchObject([
    { serviceVersion: '3.5.30' },
  ]);
  expect((await readSavedPlan(join(folder, 'plan.json'))).instances).toHaveLength(3);
  expect(await readRehearsalRecord(join(folder, 'rehearsal.json'))).toMatchObject({
    to: { serviceVersion: '3.5.16' },
  });
});

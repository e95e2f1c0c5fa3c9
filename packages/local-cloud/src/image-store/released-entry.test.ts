import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseEntry } from './entry.js';

const released = join(import.meta.dirname, '../../../../tools/testdata/released');

test.each(readdirSync(released))('an entry that %s wrote is read without losing a field', (commit) => {
  const text = readFileSync(join(released, commit, 'image-store-entry.json'), 'utf8');
  expect(parseEntry(text)).toMatchObject(JSON.parse(text) as object);
  const { image, snapshots, tags } = parseEntry(text);
  expect(image).toMatchObject({ architecture: 'x86_64', enaSupport: true });
  expect(snapshots.map(({ id }) => id)).toEqual(image.devices.map(({ snapshotId }) => snapshotId));
  expect(tags[image.id]).toMatchObject({ 'moult:image': 'consul', 'moult:version': 'v2' });
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readLock } from './source-lock.js';

const released = join(import.meta.dirname, '../../../../tools/testdata/released/8a8bce09');

test('the sources.lock.json of 8a8bce09 is read without losing a field', async () => {
  const { files } = JSON.parse(readFileSync(join(released, 'sources.lock.json'), 'utf8')) as {
    files: object;
  };
  expect(Object.keys(files)).toHaveLength(1);
  expect((await readLock(released)).files).toEqual(files);
});

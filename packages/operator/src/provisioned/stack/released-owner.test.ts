import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MemoryObjects } from '../../testing/memory-objects.js';
import { readOwner } from './terraform-owner.js';

const released = join(import.meta.dirname, '../../../../../tools/testdata/released');

test.each(readdirSync(released))('the Terraform owner record that %s wrote is read', async (commit) => {
  const store = new MemoryObjects();
  const kept = JSON.parse(readFileSync(join(released, commit, 'state-bucket.json'), 'utf8')) as Readonly<
    Record<string, string>
  >;
  for (const [key, text] of Object.entries(kept)) store.objects.set(key, text);
  expect(await readOwner(store.client(), { bucket: 'state', prefix: 'moult/dev/consul/' })).toEqual({
    holder: expect.stringMatching(/^operator@laptop-/) as string,
    processes: [],
    lock: null,
  });
});

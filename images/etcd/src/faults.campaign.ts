import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { expectRefusal } from '@moult/guest-files/internal/planted-fault';
import { loadDefinition } from '@moult/image-builder';
import type { LoadedDefinition } from '@moult/image-builder/internal';
import { afterAll, beforeAll, test } from 'vitest';
import { faults } from './testing/faults.js';

let testbed: Testbed;
let loaded: LoadedDefinition;
beforeAll(async () => {
  testbed = await startTestbed();
  loaded = await loadDefinition(join(import.meta.dirname, '../v2'));
  await bake(testbed, loaded);
});
afterAll(() => testbed[Symbol.asyncDispose]());

test.each(faults)('the image with the planted fault $name is refused', async (fault) => {
  await expectRefusal(testbed, loaded, fault);
});

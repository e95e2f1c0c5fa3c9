import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { loadDefinition } from '@moult/image-builder';
import type { BuildResult } from '@moult/image-builder/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { command } from './testing/command-line.js';

let testbed: Testbed;
let baked: BuildResult;

beforeAll(async () => {
  testbed = await startTestbed({ images: 'kept' });
  baked = await bake(testbed, await loadDefinition(join(import.meta.dirname, '../v2')));
});
afterAll(() => testbed[Symbol.asyncDispose]());

test('the Nx target of an image reuses an existing build and prints it as JSON', async () => {
  const target = ['npx', 'nx', 'run', 'consul-image-v2:build', '--'];
  const end = await command(testbed, [...target, '--source', 'debian', '--subnet', testbed.subnetId]);
  expect(end).toMatchObject({ code: 0 });
  // Nx prints its own lines before and after the JSON.
  const json = end.stdout.slice(end.stdout.indexOf('\n{') + 1, end.stdout.lastIndexOf('\n}') + 2);
  expect(JSON.parse(json)).toMatchObject({
    outcome: 'found',
    imageId: baked.imageId,
    digest: baked.digest,
    status: 'tested',
    name: 'consul',
    version: 'v2',
  });
});

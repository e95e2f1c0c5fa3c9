import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { loadDefinition } from '@moult/image-builder';
import { afterAll, beforeAll, expect, test } from 'vitest';

let testbed: Testbed;
beforeAll(async () => {
  testbed = await startTestbed({ images: 'kept' });
});
afterAll(() => testbed[Symbol.asyncDispose]());

test.each([
  ['v1', { postgres: '15.18', psql: '15.18', patroni: '4.0.7', etcd: '3.5.30' }],
  ['v2', { postgres: '15.20', psql: '15.20', patroni: '4.0.7', etcd: '3.5.30' }],
  ['v3', { postgres: '17.12', 'postgres-before': '15.20', patroni: '4.0.7', etcd: '3.5.30' }],
])('image %s is built, passes its tests and reports its sources', async (version, expected) => {
  const baked = await bake(testbed, await loadDefinition(join(import.meta.dirname, '..', version)));
  expect(baked).toMatchObject({ status: 'tested', version });
  const versions = Object.fromEntries(baked.sources.map(({ name, version: of }) => [name, of]));
  expect(versions).toMatchObject(expected);
});

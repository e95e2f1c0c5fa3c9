import { resolve } from 'node:path';
import { glob } from 'tinyglobby';
import { expect, test } from 'vitest';
import { releaseFiles } from './build-image.js';

const cwd = resolve(import.meta.dirname, '../../..');

test('a release container holds the checksums and service descriptions that its image builds read', async () => {
  const files = await glob([...releaseFiles(['consul/v2', 'consul/v3'])], { cwd, dot: true });
  expect(files).toContain('images/consul/v3/sources.lock.json');
  expect(files.filter((file) => file.startsWith('packages/described-service/descriptions/'))).not.toEqual([]);
});

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { namesAdoptedCluster } from './start.js';

const config = `import { defineCluster } from '@moult/moult';
const service = { name: 'etcd', version: '3.5.16' };
export const orders = defineCluster({ name: 'orders', service, environments: { prod: {} } });
export const legacy = defineCluster({ name: 'legacy', service, environments: { prod: { adopted: 'old' }, test: {} } });
`;

test('only the rehearsal of an adopted cluster needs no local cloud', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-adopted-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'moult.config.ts'), config);
  const isAdopted = (line: string): Promise<boolean> => namesAdoptedCluster(line.split(' '), folder);
  expect(await isAdopted('prod --cluster legacy')).toBe(true);
  expect(await isAdopted('prod --cluster orders')).toBe(false);
  expect(await isAdopted('test --cluster legacy')).toBe(false);
}, 60_000);

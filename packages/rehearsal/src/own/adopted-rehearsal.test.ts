import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readRequest } from '../request/request.js';
import { namesAdoptedCluster } from './own-rehearsal.js';

const config = `import { defineCluster } from '@moult/moult';
const service = { name: 'etcd', version: '3.5.16' };
export const orders = defineCluster({ name: 'orders', service, environments: { prod: {} } });
export const legacy = defineCluster({ name: 'legacy', service, environments: { prod: { adopted: 'old', image: { id: 'ami-0123456789abcdef0' } }, test: {} } });
`;

test('only the rehearsal of an adopted cluster needs no local cloud', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-adopted-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'moult.config.ts'), config);
  const read = readRequest({}, { seed: 1, region: null });
  if (read.kind !== 'request') throw new Error(read.because.join(' '));
  const invoked = { folder, args: [], variables: {}, say: () => undefined };
  const isAdopted = (environment: string, cluster: string): Promise<boolean> =>
    namesAdoptedCluster(read.request, { ...invoked, given: { environment, cluster } });
  expect(await isAdopted('prod', 'legacy')).toBe(true);
  expect(await isAdopted('prod', 'orders')).toBe(false);
  expect(await isAdopted('test', 'legacy')).toBe(false);
}, 60_000);

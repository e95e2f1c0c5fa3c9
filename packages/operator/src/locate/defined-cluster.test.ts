import { tmpdir } from 'node:os';
import type { ServiceImages } from '@moult/image-builder';
import { expect, test } from 'vitest';
import type { ServiceEntry } from '../adopted/cluster/services.js';
import { adoptable } from '../testing/adopted-account.js';
import { locateCluster } from './defined-cluster.js';

const load = () => Promise.resolve(adoptable.consul);
const images = () => Promise.resolve({} as ServiceImages);

function locate(other: ServiceEntry) {
  const services = [{ name: 'consul', load, images }, other];
  const definition = {
    name: 'vault',
    service: { name: 'consul', version: '1.8.7' },
    environments: { prod: {} },
  };
  return locateCluster(
    { args: [], options: {}, environment: {}, folder: tmpdir(), services },
    definition,
    'prod',
  );
}

test('a cluster may have the name of a service that can only be adopted', async () => {
  await expect(locate({ name: 'vault', load })).resolves.toMatchObject({ definition: { name: 'vault' } });
});

test('the name of a service that Moult creates is reserved', async () => {
  await expect(locate({ name: 'vault', load, images })).rejects.toThrow('is reserved');
});

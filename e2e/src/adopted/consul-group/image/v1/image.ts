import type { ImageDefinitionInput } from '@moult/image-builder';

/** The servers' image before the adoption. */
export const image: ImageDefinitionInput = {
  name: 'own-consul-group',
  version: 'v1',
  base: { name: 'debian-11-amd64-*', owners: ['136693071363', 'amazon'] },
  provision: [{ script: '../install.sh' }],
  tests: [{ script: '../../../consul/image/test.sh' }],
};

import type { ImageDefinitionInput } from '@moult/image-builder';

/** A stock Debian image. The user installs etcd after the first boot. */
export const image: ImageDefinitionInput = {
  name: 'own-stock',
  version: 'v1',
  base: { name: 'debian-12-amd64-*', owners: ['136693071363', 'amazon'] },
  tests: [{ script: '../test.sh' }],
};

import { defineImage, type ImageDefinitionInput } from '@moult/image-builder';

/** A minimal image, for tests of the builder itself. */
export const image: ImageDefinitionInput = defineImage({
  name: 'light',
  version: 'v1',
  base: { name: 'debian-12-amd64-*', owners: ['amazon'] },
  provision: [{ script: 'provision.sh', deadlineSeconds: 20 }],
  tests: [{ script: 'test.sh', where: 'anywhere' }],
});

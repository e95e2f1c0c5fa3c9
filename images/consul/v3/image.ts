import { consulImage } from '@moult/consul-images/shared-2';
import type { ImageDefinitionInput } from '@moult/image-builder';

/** Consul 2.1 on Debian 12. */
export const image: ImageDefinitionInput = {
  ...consulImage({ version: 'v3', base: 'debian-12-amd64-*', consul: '2.1.0' }),
  // The image's scripts can write the configuration for each of these Consul versions.
  serves: { from: '1.8', to: '2.1' },
};

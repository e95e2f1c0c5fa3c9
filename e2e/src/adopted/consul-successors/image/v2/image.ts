import type { ImageDefinitionInput } from '@moult/image-builder';
import { image as installed } from '../../../consul-group/image/v1/image.js';

/** Consul 1.8 from Debian 11. */
export const image: ImageDefinitionInput = {
  ...installed,
  version: 'newer',
  provision: [{ script: '../../../consul-group/image/install.sh' }],
};

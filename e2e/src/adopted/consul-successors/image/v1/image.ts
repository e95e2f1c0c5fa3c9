import type { ImageDefinitionInput } from '@moult/image-builder';
import { image as newer } from '../v2/image.js';

const build = {
  version: '1.7.3',
  package: 'consul',
  build: 'h375a9b1_0',
  sha256: '5c607f76479bf0f838ab7af294e2c8c8bc84cb7a0eb8f04ea86903642712a116',
};

/** The same image with Consul 1.7. */
export const image: ImageDefinitionInput = {
  ...newer,
  version: 'older',
  sources: [{ name: 'consul', variants: [{ kind: 'conda', ...build }] }],
  provision: [{ script: '../../../consul-group/image/install.sh' }, { script: 'older-consul.sh' }],
};

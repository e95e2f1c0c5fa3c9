import type { ImageDefinitionInput } from '@moult/image-builder';
import { consulImage } from '@moult/consul-images/shared-2';
import { debianConsul, hashicorpConsul } from '@moult/consul-images/internal';

/** Consul on Debian 11. */
export const image: ImageDefinitionInput = consulImage({
  version: 'v1',
  base: 'debian-11-amd64-*',
  consul: [
    hashicorpConsul('1.10.1', 'abd9a7696e2eeed66fdb28965c220a2ba45ee5cd79ff263557f5392291aab730'),
    debianConsul,
  ],
});

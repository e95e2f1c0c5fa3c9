import type { ImageDefinitionInput } from '@moult/image-builder';
import { image as withVolume } from '../../../vault/image/v1/image.js';

/** Vault 1.21.4, with this folder's `provision.sh`. */
export const image: ImageDefinitionInput = { ...withVolume, name: 'own-vault-group' };

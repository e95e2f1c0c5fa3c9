import type { ImageDefinitionInput } from '@moult/image-builder';
import { image as withVolume } from '../../../vault/image/v2/image.js';

/** Vault 2.0.1, with this folder's `provision.sh`. */
export const image: ImageDefinitionInput = { ...withVolume, name: 'own-vault-group' };

import type { ImageDefinitionInput } from '@moult/image-builder';
import { images } from '@moult/mongodb-images/cluster';

/**
 * Defines a MongoDB image as a user would build it. It shares only the download with Moult's recipe; certificates and the key file are on
 * the data volume.
 */
export function ownMongodb(version: string, mongodb: string): ImageDefinitionInput {
  const { base, sources = [] } = images.image({ version: mongodb, settings: {}, architecture: 'x86_64' });
  return {
    name: 'own-mongodb',
    version,
    base,
    sources,
    provision: [{ script: '../provision.sh' }],
    tests: [{ script: '../test.sh' }],
  };
}

import { images } from '@moult/cassandra-images/cluster';
import type { ImageDefinitionInput } from '@moult/image-builder';

/** Defines a Cassandra image as a user would build it. It shares only the download with Moult's recipe. */
export function ownCassandra(version: string, cassandra: string): ImageDefinitionInput {
  const { base, sources = [] } = images.image({ version: cassandra, settings: {}, architecture: 'x86_64' });
  return {
    name: 'own-cassandra',
    version,
    base,
    sources,
    provision: [{ script: '../provision.sh' }],
    tests: [{ script: '../test.sh' }],
  };
}

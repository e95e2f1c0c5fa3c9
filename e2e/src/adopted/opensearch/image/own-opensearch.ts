import type { ImageDefinitionInput } from '@moult/image-builder';
import type { CondaBuild } from '@moult/image-builder/internal';

/** Defines an OpenSearch image as a user would build it. Debian 13 has Java 21, which OpenSearch 3 requires. */
export function ownOpenSearch(version: string, build: Omit<CondaBuild, 'package'>): ImageDefinitionInput {
  return {
    name: 'own-opensearch',
    version,
    base: { name: 'debian-13-amd64-*', owners: ['136693071363', 'amazon'] },
    sources: [{ name: 'server', variants: [{ kind: 'conda', package: 'opensearch', ...build }] }],
    provision: [{ script: '../provision.sh' }],
    tests: [{ script: '../test.sh' }],
  };
}

import { debianConsul } from '@moult/consul-images/internal';
import type { ImageDefinitionInput } from '@moult/image-builder';

/**
 * Defines a Consul image as a user would build it without Moult: the binary, a unit, a service user, and a data volume that `/etc/fstab`
 * mounts.
 */
export function ownConsul(version: string, base: string): ImageDefinitionInput {
  return {
    name: 'own-consul',
    version,
    base: { name: base, owners: ['136693071363', 'amazon'] },
    sources: [{ name: 'consul', variants: [debianConsul] }],
    provision: [{ script: '../provision.sh' }],
    tests: [{ script: '../test.sh' }],
  };
}

import { debianEtcd } from '@moult/etcd-images/internal';
import type { ImageDefinitionInput } from '@moult/image-builder';

/**
 * Defines an etcd image as a user would build it without Moult: Debian's package with its unit and user, and a data volume that
 * `/etc/fstab` mounts. Per-node settings come from user data.
 */
export function ownEtcd(version: string, etcd: keyof typeof debianEtcd): ImageDefinitionInput {
  const { server, client } = debianEtcd[etcd];
  return {
    name: 'own-etcd',
    version,
    base: { name: 'debian-12-amd64-*', owners: ['136693071363', 'amazon'] },
    // Gives etcd a different uid in each image, because file ownership on the data volume is by uid.
    parameters: { USERS_BEFORE: version === 'v1' ? '1' : '3' },
    sources: [
      { name: 'etcd', variants: [server] },
      { name: 'etcdctl', variants: [client] },
    ],
    provision: [{ script: '../provision.sh' }],
    tests: [{ script: '../test.sh' }],
  };
}

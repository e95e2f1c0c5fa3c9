import { etcdImage } from '@moult/etcd-images/shared-2';
import type { ImageDefinitionInput } from '@moult/image-builder';

/** The newest etcd 3.5 on Debian 12. An upgrade from v2 changes etcd alone. */
export const image: ImageDefinitionInput = {
  ...etcdImage({ version: 'v3', base: 'debian-12-amd64-*', etcd: '3.5.36', standIn: '3.5.30' }),
  // The image's scripts can write the configuration for each of these etcd versions.
  serves: { from: '3.4', to: '3.7' },
};

import type { ImageDefinitionInput } from '@moult/image-builder';
import { etcdImage } from '@moult/etcd-images/shared-2';
import { debianEtcd } from '@moult/etcd-images/internal';

/** etcd 3.4 on Debian 12. */
export const image: ImageDefinitionInput = etcdImage({
  version: 'v1',
  base: 'debian-12-amd64-*',
  etcd: debianEtcd['3.4.23'],
});

import type { ImageDefinitionInput } from '@moult/image-builder';
import { debianEtcd, etcdImage } from '../../../shared-1/index.js';

const good = etcdImage({
  version: 'v2-never-healthy',
  base: 'debian-12-amd64-*',
  etcd: debianEtcd['3.5.16'],
});

/**
 * Passes every test of an image and is no good all the same: etcd starts, stays up and never answers. Only a cluster shows that,
 * which is what the canary is for.
 */
export const image: ImageDefinitionInput = {
  ...good,
  files: [
    ...(good.files ?? []),
    { from: 'silent.conf', to: '/etc/systemd/system/etcd.service.d/silent.conf' },
  ],
};

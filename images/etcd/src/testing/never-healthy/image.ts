import type { ImageDefinitionInput } from '@moult/image-builder';
import { debianEtcd } from '../../../recipe/etcd-sources.js';
import { etcdImage } from '../../../recipe/index.js';

const good = etcdImage({
  version: 'v2-never-healthy',
  base: 'debian-12-amd64-*',
  etcd: debianEtcd['3.5.16'],
});

/**
 * A broken image that passes every image test: etcd starts and stays up, but never responds. Only a cluster reveals this, which is the
 * purpose of the canary.
 */
export const image: ImageDefinitionInput = {
  ...good,
  files: [
    ...(good.files ?? []),
    { from: 'silent.conf', to: '/etc/systemd/system/etcd.service.d/silent.conf' },
  ],
};

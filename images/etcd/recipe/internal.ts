export { etcdFolder } from './etcd-image.js';
export { debianEtcd } from './etcd-sources.js';
export { arm64 } from './arm64.js';

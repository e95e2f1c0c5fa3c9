export { etcdImage } from './etcd-image.js';

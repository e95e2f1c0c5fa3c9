import { ownEtcd } from '../own-etcd.js';

/** etcd 3.5. */
export const image = ownEtcd('v2', '3.5.30');

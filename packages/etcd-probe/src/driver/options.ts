import type { DriverContext as Context, DriverOptions } from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import type { EtcdctlAccess } from '../health/etcdctl.js';

/** Options of the etcd driver. */
export type EtcdDriverOptions = DriverOptions<EtcdClient> & {
  /** Decides the form of the `etcdctl` commands in warnings and remedies. Default: `plain`. */
  readonly etcdctl?: EtcdctlAccess;
};

/** The driver's options with all defaults filled in. */
export type DriverContext = Context<EtcdClient>;

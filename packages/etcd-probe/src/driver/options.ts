import { type DriverContext as Context, type DriverOptions } from '@moult/member-probe';
import type { EtcdClient } from '../client/client.js';

/** Options of the etcd driver. */
export type EtcdDriverOptions = DriverOptions<EtcdClient>;

/** The driver's options with all defaults filled in. */
export type DriverContext = Context<EtcdClient>;

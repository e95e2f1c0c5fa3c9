import type { DriverContext as Context, DriverOptions } from '@moult/member-probe/internal';
import type { ConsulClient } from '../client/client.js';

/** Options of the Consul driver. `nodes` are Consul's node names. */
export type ConsulDriverOptions = DriverOptions<ConsulClient>;

/** The driver's options with all defaults filled in. */
export type DriverContext = Context<ConsulClient>;

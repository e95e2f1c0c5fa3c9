import { type DriverContext as Context, type DriverOptions } from '@moult/member-probe';
import type { ConsulClient } from '../client/client.js';

/** Options of the Consul driver. `nodes` are Consul's node names. */
export type ConsulDriverOptions = DriverOptions<ConsulClient>;

/** The driver's options with all defaults filled in. */
export type DriverContext = Context<ConsulClient>;

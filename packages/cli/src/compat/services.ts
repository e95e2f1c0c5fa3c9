import { consul, consulLoopback } from '@moult/consul-probe/service';
import { etcd } from '@moult/etcd-probe/service';
import { postgres } from '@moult/postgres-probe/service';
import { asService } from './adapter.js';
import type { Service } from './service.js';

export {
  callerOf as consulCaller,
  consulAgentPorts,
  consulClientPorts,
  consulMember,
} from '@moult/consul-probe/service';
export { etcdClientPorts, etcdMember } from '@moult/etcd-probe/service';
export { postgresClientPorts, postgresMember } from '@moult/postgres-probe/service';

/** `consulLoopback` of `@moult/consul-probe/service` as a `Service`. */
export const consulService: Service = asService(consulLoopback);

/** `consul` of `@moult/consul-probe/service` as a `Service`. */
export const consulForClients: Service = asService(consul);

/** `etcd` of `@moult/etcd-probe/service` as a `Service`. */
export const etcdService: Service = asService(etcd);

/** `postgres` of `@moult/postgres-probe/service` as a `Service`. */
export const postgresService: Service = asService(postgres);

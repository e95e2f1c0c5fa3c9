export type { Writes } from '@moult/member-probe/internal';
export { ConsulRefused } from './client/refused.js';
export { consulAccess } from './access/consul-access.js';
export { connectToConsul } from './access/consul-api.js';
export { consulClientPorts } from './service/consul-for-clients.js';
export { consulAgentPorts, consulLoopback } from './service/consul-service.js';

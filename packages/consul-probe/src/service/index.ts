export { callerOf, consulMember } from '../access/consul-api.js';
export { consul, consul as service, consulClientPorts } from './consul-for-clients.js';
export { consulAgentPorts, consulLoopback } from './consul-service.js';

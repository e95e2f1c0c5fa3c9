export type { PostgresClient } from './client/client.js';
export { postgresMember } from './client/member.js';
export { postgresClientPorts } from './service/client-ports.js';

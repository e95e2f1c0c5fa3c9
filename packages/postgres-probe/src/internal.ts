export type { PostgresClient } from './client/client.js';
export { connectToPostgres } from './client/member.js';
export { postgresClientPorts } from './service/client-ports.js';

import type { ClientPort } from '@moult/service';
import { databasePort } from '../client/member.js';

/** The port of applications, with TLS and a password. */
export const postgresClientPorts: readonly ClientPort[] = [
  { name: 'client', port: databasePort, protocol: 'tcp' },
];

import type { ClientPort } from '@moult/service';

/** The port of applications, with mutual TLS. */
export const etcdClientPorts: readonly ClientPort[] = [{ name: 'client', port: 2379, protocol: 'tcp' }];

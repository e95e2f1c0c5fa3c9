import type { SshAuth } from '@moult/aws/internal';
import { consul } from '@moult/consul-probe/service';
import { etcd } from '@moult/etcd-probe/service';
import type { Account } from '../adopted/cluster/account.js';
import { type AdoptableService, loadAdoptableService } from '../adopted/cluster/services.js';
import { neverInterrupted } from '../messages/interrupts.js';
import { commandHints } from '../messages/command-hints.js';
import { awsClients, named } from './aws-clients.js';
import { MemoryObjects } from './memory-objects.js';
import { createTestFrontend } from './test-frontend.js';

/** A fake account with an in-memory state bucket and no console output. It records the printed lines. */
export function adoptedAccount(
  store: MemoryObjects = new MemoryObjects(),
): Account & { readonly lines: readonly string[] } {
  const lines: string[] = [];
  const auth: SshAuth = { kind: 'agent', socket: '/nowhere' };
  return {
    frontend: createTestFrontend(),
    lines,
    clients: awsClients({ GetConsoleOutputCommand: named('UnsupportedOperation', 'no console') }, store),
    cloud: { kind: 'aws', client: {}, env: {}, backend: [] },
    services: [consul, etcd].map((service) => ({ name: service.name, load: () => Promise.resolve(service) })),
    region: 'eu-central-1',
    id: '123456789012',
    stateBucket: 'state',
    entries: new Map(),
    settings: {},
    environment: {},
    folder: '/nowhere',
    say: (line) => void lines.push(line),
    interrupts: neverInterrupted(),
    holder: 'test',
    now: () => new Date(0),
    hints: commandHints('cluster', 'adopt', 'bin'),
    login: () => Promise.resolve(auth),
  };
}

/** The adoptable services of {@link adoptedAccount}. */
export const adoptable: Readonly<Record<'consul' | 'etcd', AdoptableService>> = {
  consul: await loadAdoptableService(adoptedAccount().services, 'consul'),
  etcd: await loadAdoptableService(adoptedAccount().services, 'etcd'),
};

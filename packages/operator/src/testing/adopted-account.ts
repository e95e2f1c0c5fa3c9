import type { SshAuth } from '@moult/aws';
import type { Account } from '../adopted/cluster/account.js';
import { neverInterrupted } from '../program/interrupts.js';
import { commandHints } from '../render/command-hints.js';
import { awsClients, named } from './aws-clients.js';
import { MemoryObjects } from './memory-objects.js';

/** An account whose state bucket is in memory, whose instances show no console, and that keeps what is said. */
export function adoptedAccount(
  store: MemoryObjects = new MemoryObjects(),
): Account & { readonly lines: readonly string[] } {
  const lines: string[] = [];
  const auth: SshAuth = { kind: 'agent', socket: '/nowhere' };
  return {
    lines,
    clients: awsClients({ GetConsoleOutputCommand: named('UnsupportedOperation', 'no console') }, store),
    cloud: { kind: 'aws', client: {}, env: {}, backend: [] },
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
    typed: commandHints('cluster', 'adopt', 'bin'),
    login: () => Promise.resolve(auth),
  };
}

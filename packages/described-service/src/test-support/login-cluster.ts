import { type AccessContext, type NodeScript, requireCapability, type SecretStore } from '@moult/service';
import { describedService } from '../service.js';
import { described } from './ledger.js';

/** The key `create` of a service whose applications have their own logins, and whose older clusters have a shared one. */
export const creationWithLogins = {
  defaultVersion: '1.9.2',
  versions: { '1.9.2': { url: 'https://example.com/ledger.tgz', sha256: 'a'.repeat(64) } },
  install: 'true',
  start: 'exec ledgerd',
  ports: { peers: [7001], clients: [7000] },
  secrets: ['APP_PASSWORD'],
  login: { user: 'app', password: 'APP_PASSWORD' },
  applications: { issue: 'true', revoke: 'true', list: 'true', may: 'use {prefix}', takesPolicy: true },
  backup: { method: 'volume', secrets: ['APP_PASSWORD'] },
} as const;

/** `founding` and `refreshed` nodes have the scripts for logins, which fail on a `failing` one. Only the first kind has the marker. */
export type NodeKind = 'failing' | 'founding' | 'outdated' | 'refreshed' | 'unreachable';

function createStore(values: Map<string, string>): SecretStore {
  return {
    path: '/moult/dev/books',
    list: () => Promise.resolve([...values.keys()].sort()),
    read: (names) => Promise.resolve(new Map([...values].filter(([name]) => names.includes(name)))),
    replace: (name, value) => Promise.resolve(void values.set(name, value)),
    delete: (names) => {
      for (const name of names) values.delete(name);
      return Promise.resolve();
    },
    ensure: () => Promise.reject(new Error('nothing is generated')),
    deleteAll: () => Promise.reject(new Error('the secrets are kept')),
  };
}

function describeNode(kind: NodeKind | undefined): string {
  if (kind === 'outdated') return '';
  return kind === 'founding' ? 'offering\nwithout-shared' : 'offering';
}

/** A cluster whose data is a set of users. Its nodes are named by their position. */
export class LoginCluster {
  nodes: readonly NodeKind[];
  readonly users: Set<string> = new Set(['admin', 'app']);
  readonly secrets: Map<string, string> = new Map([['secret-app-password', 'shared-secret']]);
  /** The scripts that were sent to nodes, and the recorded revocations, in order. */
  readonly events: string[] = [];
  readonly #operators = createStore(new Map());
  readonly #service = describedService(described({ create: creationWithLogins }));

  constructor(...nodes: readonly NodeKind[]) {
    this.nodes = nodes;
  }

  get access(): NonNullable<ReturnType<typeof describedService>['access']> {
    return requireCapability(this.#service, 'access');
  }

  get service(): ReturnType<typeof describedService> {
    return this.#service;
  }

  get context(): AccessContext {
    const names = this.nodes.map((_, at) => String(at));
    const nodes = names.map((name) => ({ name, zone: 'a', serviceAddress: `10.0.0.${name}` }));
    return {
      description: { environment: 'dev', cluster: 'books', nodes },
      reach: {
        nodes: names,
        forward: () => Promise.reject(new Error('no port is used')),
        run: (node, script) => this.#run(this.nodes[Number(node)], script),
        secrets: () => Promise.resolve(this.secrets),
        now: () => 0,
      },
      secrets: createStore(this.secrets),
      operators: this.#operators,
      now: 0,
      recordRevocation: (logins) => Promise.resolve(void this.events.push(`recorded ${logins.join()}`)),
    };
  }

  async #run(kind: NodeKind | undefined, { text, onOutput }: NodeScript) {
    if (kind === 'unreachable') throw new Error('SSH timed out');
    const [, script] = /'applications\.(\w+)'/.exec(text) ?? [];
    if (script === undefined) return { code: 0, stdout: describeNode(kind), stderr: '' };
    if (kind === 'failing') return { code: 1, stdout: '', stderr: `cannot run ${text}` };
    if (text.includes('MOULT_PREFIX=bad')) return { code: 3, stdout: '', stderr: 'The prefix is bad.\n' };
    this.events.push(text);
    const [, user = ''] = /'MOULT_USER=([^']*)'/.exec(text) ?? [];
    if (script === 'issue') this.users.add(user);
    if (script === 'revoke') this.users.delete(user);
    if (script === 'list') await onOutput?.(Buffer.from([...this.users].join('\n')));
    return { code: 0, stdout: '', stderr: '' };
  }
}

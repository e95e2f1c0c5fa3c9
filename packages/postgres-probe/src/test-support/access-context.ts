import { etcdSecretNames } from '@moult/etcd-probe/internal';
import type { AccessContext, ClusterConnection, SecretStore } from '@moult/service';
import { passwordNames } from '../client/member.js';

/** The input of {@link createAccessContext}. The nodes are named by their addresses. */
interface AccessFixture extends Pick<ClusterConnection, 'forward' | 'nodes'> {
  readonly ca: string;
  readonly password: string;
  /** The operator-only secrets. */
  readonly stored: Map<string, string>;
}

/** Creates the context of the capability `access`, with its secrets in memory. */
export function createAccessContext({ nodes, forward, ca, password, stored }: AccessFixture): AccessContext {
  const secrets = new Map([
    [etcdSecretNames.clientAuthority, ca],
    [passwordNames.superuser, password],
  ]);
  return {
    description: {
      environment: 'test',
      cluster: 'orders',
      nodes: nodes.map((name) => ({ name, zone: 'a', serviceAddress: name })),
    },
    reach: { nodes, forward, secrets: () => Promise.resolve(secrets), now: Date.now },
    secrets: createStore(secrets),
    operators: createStore(stored),
    now: 0,
  };
}

function createStore(values: Map<string, string>): SecretStore {
  return {
    path: '/moult/test/orders',
    ensure: (name, make) => {
      if (values.has(name)) return Promise.resolve('found');
      values.set(name, make());
      return Promise.resolve('created');
    },
    replace: (name, value) => Promise.resolve(void values.set(name, value)),
    list: () => Promise.resolve([...values.keys()].toSorted()),
    read: (names) => Promise.resolve(new Map([...values].filter(([name]) => names.includes(name)))),
    delete: (names) => {
      for (const name of names) values.delete(name);
      return Promise.resolve();
    },
    deleteAll: () => Promise.reject(new Error('not used')),
  };
}

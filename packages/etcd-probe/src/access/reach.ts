import { type Dial, memberDeadlineMs, type Tls } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { type EtcdAuth, etcdAuth } from '../client/auth.js';
import { etcdClient, type EtcdClient } from '../client/client.js';
import { type Credentials, type Login, newLogin } from '../client/login.js';
import { createLazyLogin } from '../client/lazy-login.js';
import { etcdSecretNames } from '../secrets/new-etcd-secrets.js';
import { credentialsOf } from '../secrets/passwords.js';
import { stageSnapshots } from '../snapshot/stage.js';
import { httpTransport } from '../transport/http-transport.js';
import type { Transport } from '../transport/transport.js';

/** A `ClusterConnection` whose tunnel openers accept an abort signal. */
export interface EtcdReach extends Omit<ClusterConnection, 'forward'> {
  forward(node: string, port: number): Promise<Dial>;
}

/** etcd's client port. */
export const clientPort = 2379;

/** A transport to a node's current member. The server's certificate must have the node's name. */
export async function openTransport(
  reach: Pick<EtcdReach, 'forward'>,
  node: string,
  tls: Tls,
): Promise<Transport> {
  const dial = await reach.forward(node, clientPort);
  return httpTransport({ scheme: 'https', host: node, port: clientPort }, { tls, dial, label: node });
}

/** A client of a node's member, authenticated as the operator. */
export async function connectToEtcd(reach: EtcdReach, node: string): Promise<EtcdClient> {
  if (reach.adopted === undefined) {
    const transport = await openTransport(reach, node, await readOperatorTls(reach));
    const client = etcdClient(transport, { login: loginOf(reach), deadlineMs: memberDeadlineMs(reach) });
    const { run } = reach;
    if (run === undefined) return client;
    const staging = { node, run, readLogin: () => readRootLogin(reach) };
    return Object.assign(client, {
      receiveSnapshot: stageSnapshots(staging, client.receiveSnapshot.bind(client)),
    });
  }
  const { address, ...options } = await reach.adopted.endpoint(node);
  const transport = httpTransport(address, { ...options, label: node });
  const login = reach.adopted.login === undefined ? {} : { login: loginOf(reach) };
  return etcdClient(transport, { ...login, deadlineMs: memberDeadlineMs(reach) });
}

/** A client for users and roles, on the first reachable member. Rejects with the last member's error. */
export async function openAuthClient(reach: EtcdReach): Promise<EtcdAuth> {
  return etcdAuth(await openFirstReachableTransport(reach), { login: loginOf(reach) });
}

/** A transport to the first member that responds to the operator. Rejects with the last member's error. */
export async function openFirstReachableTransport(
  reach: EtcdReach,
  nodes: readonly string[] = reach.nodes,
): Promise<Transport> {
  let why: unknown = new Error('there are no members');
  for (const node of nodes) {
    try {
      const transport = await openTransport(reach, node, await readOperatorTls(reach));
      await etcdClient(transport, { deadlineMs: memberDeadlineMs(reach) }).versions();
      return transport;
    } catch (error) {
      why = error;
    }
  }
  throw why;
}

const logins = new WeakMap<EtcdReach, Login>();

/** The etcd login of a cluster connection. All its clients share one, because etcd's password check is deliberately slow. */
export function loginOf(reach: EtcdReach): Login {
  const known = logins.get(reach);
  if (known !== undefined) return known;
  const given = reach.adopted?.login;
  const login =
    given !== undefined
      ? newLogin({ name: given.user ?? '', password: given.secret })
      : createLazyLogin(() => readRootLogin(reach));
  logins.set(reach, login);
  return login;
}

async function readRootLogin(reach: EtcdReach): Promise<Credentials | null> {
  const secrets = await reach.operatorOnly?.();
  return secrets === undefined ? null : credentialsOf('root', secrets);
}

/** The operator's client certificate, and the CA that verifies members. */
export async function readOperatorTls(reach: EtcdReach): Promise<Tls> {
  const secrets = await reach.secrets();
  const own = secretOf(secrets, etcdSecretNames.operator);
  return { ca: secretOf(secrets, etcdSecretNames.clientAuthority), cert: own, key: own };
}

function secretOf(secrets: ReadonlyMap<string, string>, name: string): string {
  const found = secrets.get(name);
  if (found === undefined) throw new Error(`the cluster's secret ${name} is missing`);
  return found;
}

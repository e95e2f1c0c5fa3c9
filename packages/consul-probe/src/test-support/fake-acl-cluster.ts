import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { createStoredAuthority } from '@moult/member-probe/internal/certificates';
import type { AccessContext, AccessIssued, SecretStore } from '@moult/service';
import { onTestFinished } from 'vitest';
import { accessToConsul } from '../service/consul-access.js';
import { description } from './layout.js';

function storeOf(kept: Map<string, string>): SecretStore {
  return {
    list: () => Promise.resolve([...kept.keys()]),
    read: (names: readonly string[]) =>
      Promise.resolve(new Map(names.map((name) => [name, kept.get(name) ?? '']))),
    ensure: (name: string, make: () => string) => {
      if (!kept.has(name)) kept.set(name, make());
      return Promise.resolve('found');
    },
    replace: (name: string, value: string) => Promise.resolve(void kept.set(name, value)),
    delete: (names: readonly string[]) => {
      for (const name of names) kept.delete(name);
      return Promise.resolve();
    },
  } as unknown as SecretStore;
}

/** The `/v1/agent/self` response of a server that requires TLS for RPC. `certifies`: it issues certificates to agents. */
const selfOf = (certifies: boolean): object => {
  const numbers = ['term', 'applied_index', 'commit_index', 'last_log_index', 'protocol_version'];
  return {
    Config: { Datacenter: 'prod', NodeName: 'consul-1', NodeID: 'a', Server: true, Version: '1.8.7' },
    DebugConfig: {
      AutoEncryptAllowTLS: certifies,
      CertFile: '/run/pair',
      VerifyOutgoing: true,
      VerifyIncomingRPC: true,
      VerifyServerHostname: true,
    },
    Stats: {
      raft: { ...Object.fromEntries(numbers.map((name) => [name, '1'])), state: 'Leader', last_contact: '0' },
    },
  };
};

/** A fake response. Without a status, it is 200 for a request with the token. */
interface Answer {
  readonly status?: number;
  readonly json: unknown;
}

/** The state of Consul's built-in CA: its certificate, how often it was replaced, and the responses before it exists. */
interface Own {
  root: string;
  provider: string;
  settings?: object;
  replaced: number;
  /** The members of the gossip pool, with Serf's numeric states. */
  members: readonly (readonly [name: string, status: number])[];
  /** The method and path of each request that changes something. */
  readonly changes: string[];
  readonly early: Answer[];
}

/** The fake responses of the agent and CA APIs. */
function answersOf(own: Own, certifies: boolean): Readonly<Record<string, (body: string) => Answer>> {
  return {
    'GET /v1/agent/members': () => ({
      json: own.members.map(([Name, Status]) => ({ Name, Addr: '', Status, Tags: null })),
    }),
    'GET /v1/agent/self': () => ({ json: selfOf(certifies) }),
    'GET /v1/connect/ca/roots': () => {
      const roots = { TrustDomain: 'a.consul', Roots: [{ Active: true, RootCert: own.root }] };
      return own.early.shift() ?? { json: roots };
    },
    'GET /v1/acl/token/self': () => ({ status: 200, json: { AccessorID: 'new' } }),
    'GET /v1/acl/token/t-orders-1': () => ({ json: { SecretID: 'running' } }),
    'GET /v1/connect/ca/configuration': () => ({ json: { Provider: own.provider, Config: own.settings } }),
    'PUT /v1/connect/ca/configuration': (body) => {
      const { Config } = JSON.parse(body) as { Config: { RootCert: string } };
      Object.assign(own, { root: Config.RootCert, settings: Config });
      own.replaced += 1;
      return { json: null };
    },
  };
}

/** A fake cluster with ACLs in which the application `orders` has a token, and the list of Consul's tokens. */
export async function cluster(
  rpcTls: string,
  certifies = false,
): Promise<{ readonly place: AccessContext; readonly tokens: Set<string>; readonly own: Own }> {
  const tokens = new Set(['t-orders', 't-shop']);
  const kept = await createStoredAuthority('servers', { notBefore: new Date(0), notAfter: new Date(1e13) });
  const own: Own = {
    root: kept.slice(kept.indexOf('-----BEGIN CERT')),
    provider: 'consul',
    replaced: 0,
    members: [],
    changes: [],
    early: [],
  };
  const answers = answersOf(own, certifies);
  const server = createServer((request, response) => {
    const { method = '', url = '', headers } = request;
    if (headers['x-consul-token'] !== 'first') response.statusCode = 403;
    if (method !== 'GET') own.changes.push(`${method} ${url}`);
    if (method === 'DELETE') tokens.delete(url.split('/').at(-1) ?? '');
    void text(request).then((body) => {
      const listed = [...tokens].map((id) => {
        const [, application = '', time = ''] = id.split('-');
        const Name = `application-${application}`;
        return {
          AccessorID: id,
          Description: Name,
          CreateTime: time,
          Policies: id.startsWith('t') ? [{ Name }] : null,
        };
      });
      const answer = answers[`${method} ${url}`]?.(body) ?? {
        json: url.startsWith('/v1/acl/tokens') ? listed : [],
      };
      response.statusCode = answer.status ?? response.statusCode;
      response.end(JSON.stringify(answer.json));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const reach = {
    nodes: description.nodes.map(({ name }) => name),
    secrets: () => Promise.resolve(new Map()),
    operatorOnly: () => Promise.resolve(new Map([['management-token', 'first']])),
    forward: () => Promise.resolve(() => Promise.resolve(connect(port, '127.0.0.1'))),
    now: () => 0,
  };
  const clients = { securityGroupId: 'sg-0c', ports: [], from: [] };
  const secrets = new Map([
    ['first-token', 'first'],
    ['acl-mode', 'deny'],
    ['rpc-tls', rpcTls],
    ['https-ca', 'the authority'],
    ['gossip-key', 'key'],
  ]);
  const operators = new Map([
    ['application-orders', JSON.stringify({ prefix: 'orders/', ends: null })],
    ['https-authority', kept],
  ]);
  const place = {
    description: { ...description, clients },
    reach,
    secrets: storeOf(secrets),
    operators: storeOf(operators),
    now: 0,
  };
  return { place, tokens, own };
}

/** Issues access to `till`, and rejects with the reason of a refusal. */
export async function issue(place: AccessContext, more: object = {}): Promise<AccessIssued> {
  const issued = await accessToConsul.issue(place, { name: 'till', prefix: null, days: 90, ...more });
  if (issued.kind === 'refused') throw new Error(issued.because);
  return issued;
}

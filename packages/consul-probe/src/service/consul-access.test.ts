import { X509Certificate } from 'node:crypto';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { AccessContext, AccessIssued, ApplicationLogins, SecretStore } from '@moult/service';
import { consulAccess } from '../access/consul-access.js';
import { excludesDomain, newKeptAuthority } from '@moult/member-probe/certificates';
import { expect, onTestFinished, test } from 'vitest';
import { description } from '../test-support/layout.js';
import { accessToConsul } from './consul-access.js';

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
  replaced: number;
  readonly early: Answer[];
}

/** The fake responses of the agent and CA APIs. */
function answersOf(own: Own, certifies: boolean): Readonly<Record<string, (body: string) => Answer>> {
  return {
    'GET /v1/agent/self': () => ({ json: selfOf(certifies) }),
    'GET /v1/connect/ca/roots': () => {
      const roots = { TrustDomain: 'a.consul', Roots: [{ Active: true, RootCert: own.root }] };
      return own.early.shift() ?? { json: roots };
    },
    'GET /v1/connect/ca/configuration': () => ({ json: { Provider: own.provider } }),
    'PUT /v1/connect/ca/configuration': (body) => {
      own.root = (JSON.parse(body) as { Config: { RootCert: string } }).Config.RootCert;
      own.replaced += 1;
      return { json: null };
    },
  };
}

/** A fake cluster with ACLs in which the application `orders` has a token, and the list of Consul's tokens. */
async function cluster(
  rpcTls: string,
  certifies = false,
): Promise<{ readonly place: AccessContext; readonly tokens: Set<string>; readonly own: Own }> {
  const tokens = new Set(['t-orders', 't-shop']);
  const kept = await newKeptAuthority('servers', { notBefore: new Date(0), notAfter: new Date(1e13) });
  const own: Own = {
    root: kept.slice(kept.indexOf('-----BEGIN CERT')),
    provider: 'consul',
    replaced: 0,
    early: [],
  };
  const answers = answersOf(own, certifies);
  const server = createServer((request, response) => {
    const { method = '', url = '', headers } = request;
    if (headers['x-consul-token'] !== 'first') response.statusCode = 403;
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

const key = [
  { says: expect.stringContaining('remove the security group sg-0c from that instance') as string },
  { says: 'Then rotate the gossip key', next: { command: 'renew-certificates' } },
];

// Safety rule: a revoked application's instance still has the gossip key, with which it could join as a server. The operator must be told.
test('revoking access reports what the instance still has and how to remove that', async () => {
  const { place, tokens } = await cluster('use');
  expect(await accessToConsul.end(place, 'orders')).toEqual({
    kind: 'ended',
    says: expect.stringContaining('its instance still has the gossip key') as string,
    steps: [
      ...key,
      {
        says: expect.stringContaining('can join as a server') as string,
        next: { command: 'renew-certificates', args: '--rpc-tls' },
      },
    ],
  });
  expect([...tokens]).toEqual(['t-shop']);
  expect(await accessToConsul.list(place.operators)).toEqual([]);
});

test('if RPC requires TLS, only the gossip key needs rotating', async () => {
  const { place } = await cluster('require');
  expect(await accessToConsul.end(place, 'orders')).toMatchObject({ steps: key });
});

const wanted = { name: 'till', prefix: null, days: 90 };

/** Issues access for a new application. */
async function issue(place: AccessContext, more: object = {}): Promise<AccessIssued> {
  const issued = await accessToConsul.issue(place, { ...wanted, ...more });
  if (issued.kind === 'refused') throw new Error(issued.because);
  return issued;
}

test('if servers issue agent certificates, an application gets only a token', async () => {
  const { place } = await cluster('require', true);
  const { files, grant } = await issue(place);
  expect(grant.ends).toBe(null);
  expect(Object.keys(files)).toEqual(['ca.pem', 'token', 'agent.json']);
  expect(JSON.parse(files['agent.json'] ?? '')).toMatchObject({ auto_encrypt: { tls: true } });
  await expect(issue(place, { daysSaid: true })).rejects.toThrow('does not expire');
});

test('otherwise the agent’s certificate expires after the requested days', async () => {
  const { place, own } = await cluster('require');
  const { files, grant } = await issue(place, { days: 30, daysSaid: true });
  expect(grant.ends).toBe('1970-01-31T00:00:00.000Z');
  expect(new Date(new X509Certificate(files['cert.pem'] ?? '').validTo).toISOString()).toBe(grant.ends);
  expect(files['agent.json']).not.toContain('auto_encrypt');
  expect(files['token']).toBeDefined();
  expect(own.replaced).toBe(0);
});

// Safety rule: an agent with a server's name in its certificate would pass as a server.
test('before the first token is issued, Consul’s CA is replaced once by one with name constraints', async () => {
  const { place, own } = await cluster('require', true);
  own.early.push({ status: 500, json: 'No cluster leader' }, { status: 200, json: { Roots: null } });
  await accessToConsul.enable(place, 'if-wanted');
  expect(excludesDomain(own.root, 'prod.consul')).toBe(true);
  expect(new X509Certificate(own.root).subjectAltName).toBe('URI:spiffe://a.consul');
  own.root = own.root.trim();
  await issue(place);
  expect(own.replaced).toBe(1);
});

// Safety rule: an application could use its token to get a certificate that passes as a server's.
test('no token is issued under a custom CA without name constraints', async () => {
  const { place, own } = await cluster('require', true);
  own.provider = 'vault';
  await accessToConsul.enable(place, 'if-wanted');
  await expect(issue(place)).rejects.toThrow('excludes names below prod.consul');
  expect(own.replaced).toBe(0);
  expect((await accessToConsul.list(place.operators)).map(({ name }) => name)).toEqual(['orders']);
});

test('a permission error while replacing the CA is not retried', async () => {
  const { place, own } = await cluster('require', true);
  own.early.push({ status: 403, json: 'Permission denied' });
  await expect(issue(place)).rejects.toThrow('403');
});

test('enabling access control on Consul 1.8 is refused with the minimum version', async () => {
  const { place } = await cluster('use');
  await place.secrets.replace(consulAccess.secretNames.servers.mode, 'off');
  expect(await accessToConsul.enable(place, 'now')).toMatchObject({
    kind: 'refused',
    because:
      "While ACLs are being enabled, Consul 1.8.7 refuses all requests without a token, including Moult's. It needs 1.15 or later: upgrade it first, or create a new cluster.",
  });
});

test('tokens are recorded before they are revoked, also by a reissue', async () => {
  const { place, tokens } = await cluster('require', true);
  tokens.add('t-orders-2');
  const recordRevocation = (logins: readonly string[]) => Promise.reject(new Error(`no ${logins.join()}.`));
  const failing = { ...place, recordRevocation };
  await expect(accessToConsul.end(failing, 'orders')).rejects.toThrow('no t-orders-2,t-orders.');
  await expect(issue(failing, { name: 'orders' })).rejects.toThrow('no t-orders.');
  expect(tokens.size).toBe(3);
});

test("a restore sees the applications' tokens, but not one that only has such a description", async () => {
  const { place, tokens } = await cluster('require');
  tokens.add('own-billing');
  expect(await (accessToConsul.logins as ApplicationLogins).list(place)).toEqual([
    { id: 't-orders', application: 'orders' },
    { id: 't-shop', application: 'shop' },
  ]);
});

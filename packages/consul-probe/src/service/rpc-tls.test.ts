import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import type { SecretStore, RotationContext } from '@moult/service';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { description } from '../test-support/layout.js';
import { rpcTls } from './rpc-tls.js';
import { certificatesFrom } from './server-certificates.js';

const now = Date.parse('2026-06-01');
const nodes = description.nodes.map(({ name }) => name);

/** The RPC TLS mode that each fake server reports, and the names of the client agents. */
let does: Record<string, 'accept' | 'use' | 'require' | 'none' | 'not-told'>;
let agents: readonly string[];
const listening: Server[] = [];

beforeEach(() => {
  does = Object.fromEntries(nodes.map((name) => [name, 'accept']));
  agents = [];
});
afterEach(() => listening.splice(0).forEach((server) => server.close()));

function selfOf(node: string): object {
  const [uses, requires] = [does[node] !== 'none' && does[node] !== 'accept', does[node] === 'require'];
  const rpc = {
    CertFile: does[node] === 'none' ? '' : '/pair',
    VerifyOutgoing: uses,
    VerifyIncoming: requires,
    VerifyServerHostname: requires,
  };
  return {
    Config: { Datacenter: 'prod', NodeName: node, NodeID: '1', Server: false, Version: '2.1.0' },
    DebugConfig: does[node] === 'not-told' ? {} : { TLS: { InternalRPC: rpc } },
    Stats: {},
  };
}

/** Serves a fake server's API on its own port. */
async function serve(node: string): Promise<number> {
  const server = createServer(({ url }, response) => {
    const members = agents.map((Name) => ({ Name, Addr: '10.0.0.9', Status: 1, Tags: { role: 'node' } }));
    response.end(JSON.stringify(url?.startsWith('/v1/agent/self') === true ? selfOf(node) : members));
  });
  listening.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

function storeOf(kept: Map<string, string>): SecretStore {
  return {
    path: '/moult/prod/consul',
    list: () => Promise.resolve([...kept.keys()]),
    read: (names: readonly string[]) =>
      Promise.resolve(new Map(names.map((name) => [name, kept.get(name) ?? '']))),
    replace: (name: string, value: string) => Promise.resolve(void kept.set(name, value)),
  } as unknown as SecretStore;
}

async function cluster(issued: readonly string[] = []): Promise<{
  readonly kept: Map<string, string>;
  readonly secrets: SecretStore;
  readonly place: RotationContext;
}> {
  const kept = new Map([['rpc-tls', 'accept']]);
  const own = new Map([['https-authority', await certificatesFrom(now, 'prod').newAuthority()]]);
  for (const name of issued)
    own.set(`application-${name}`, JSON.stringify({ prefix: `${name}/`, ends: null, agent: 'certified' }));
  const reach = {
    nodes,
    secrets: () => Promise.resolve(new Map()),
    now: () => now,
    forward: async (node: string) => {
      const port = await serve(node);
      return () => Promise.resolve(connect(port, '127.0.0.1'));
    },
  };
  const place = { description, reach, now, operators: () => Promise.resolve(storeOf(own)) };
  return { kept, secrets: storeOf(kept), place };
}

function stages(from: string | null, direction: 'forward' | 'back'): readonly (string | null)[] {
  const next = rpcTls.next(from, direction);
  return next === null ? [null] : [next, ...stages(next, direction)];
}

test('every server uses TLS before any requires it, and a rollback reverses the steps', async () => {
  expect(stages(null, 'forward')).toEqual(['rpc-use', 'rpc-require', null]);
  expect(stages('rpc-require', 'back')).toEqual(['rpc-use', 'rpc-accept', null]);
  expect(stages('rpc-accept', 'forward')).toEqual(['rpc-use', 'rpc-require', null]);
  const { kept, secrets, place } = await cluster();
  expect(await rpcTls.plan?.(secrets)).toHaveLength(3);
  expect(await rpcTls.write(secrets, { from: null, to: 'rpc-use' }, place)).toBe('changed');
  expect([...kept.keys()]).toEqual(['rpc-tls', 'https-ca', ...nodes.map((name) => `https-${name}`)]);
  expect(kept.get('rpc-tls')).toBe('use');
  expect(await rpcTls.write(secrets, { from: 'rpc-use', to: 'rpc-require' }, place)).toBe('changed');
  expect(await rpcTls.write(secrets, { from: 'rpc-require', to: null }, place)).toBe('unchanged');
  expect(kept.get('rpc-tls')).toBe('require');
  expect(await rpcTls.plan?.(secrets)).toBeNull();
});

// Safety rule: a server that has not applied the current RPC TLS mode would be refused by the others after the next stage.
test('no stage begins before every server has applied the previous one', async () => {
  const { secrets, place } = await cluster();
  const check = (from: string | null, to: string): Promise<void> | undefined =>
    rpcTls.check?.(secrets, { from, to }, place);
  await check(null, 'rpc-use');
  does['consul-2'] = 'none';
  await expect(check(null, 'rpc-use')).rejects.toThrow('The image of consul-2 does not support TLS for RPC');
  for (const name of nodes) does[name] = 'use';
  await check('rpc-use', 'rpc-require');
  does['consul-3'] = 'accept';
  await expect(check('rpc-use', 'rpc-require')).rejects.toThrow('consul-3');
  does['consul-3'] = 'not-told';
  await expect(check('rpc-use', 'rpc-require')).rejects.toThrow(
    'Consul on consul-3 does not report its TLS settings',
  );
});

// Safety rule: requiring TLS while an agent has no certificate would lock that agent's application out of the cluster.
test('no stage begins while an agent has no certificate, but a rollback is allowed', async () => {
  const { secrets, place } = await cluster(['shop']);
  agents = ['shop-1', 'orders-1'];
  const begun = rpcTls.check?.(secrets, { from: null, to: 'rpc-use' }, place);
  await expect(begun).rejects.toThrow('which have no certificate: orders-1.');
  for (const name of nodes) does[name] = 'use';
  await rpcTls.check?.(secrets, { from: 'rpc-use', to: 'rpc-accept' }, place);
  for (const name of nodes) does[name] = 'require';
  await rpcTls.check?.(secrets, { from: 'rpc-require', to: 'rpc-use' }, place);
});

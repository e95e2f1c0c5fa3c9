import { describe, expect, it } from 'vitest';
import type { ConsulAcl } from '../client/acl.js';
import { memoryStore } from '../test-support/memory-store.js';
import { type ConsulAccessPlace, demandToken } from './demand-token.js';
import { agentRules, applicationRules } from './policies.js';
import {
  type AccessStore,
  accessSecretsOf,
  ensureAccessSecrets,
  operatorSecretNames,
  readAccessMode,
  renewCertificates,
  serverSecretNames,
} from './secrets.js';

const servers = ['consul-1', 'consul-2', 'consul-3'];
const named = servers.map((name, at) => ({ name, serviceAddress: `10.0.${String(at)}.16` }));
const certificates = {
  newAuthority: () => Promise.resolve('KEY -----BEGIN CERTIFICATE----- authority'),
  issue: (by: string, { name }: { readonly name: string }) => Promise.resolve(`pair of ${name} by ${by}`),
  extend: (authority: string) => Promise.resolve(`${authority}, extended`),
};

describe('the servers’ client-facing secrets', () => {
  // Safety rule: followers forward tokens to the leader, and without TLS they can be read on the network.
  it('require TLS for RPC in a new cluster with ACLs, but not in a running one', async () => {
    const told = async (mode: 'deny' | 'off', there: Readonly<Record<string, string>>) => {
      const stores = { servers: memoryStore(there), operators: memoryStore() };
      await ensureAccessSecrets(stores, { servers: named, mode }, certificates);
      return (await stores.servers.read(['rpc-tls'])).get('rpc-tls');
    };
    expect(await told('deny', {})).toBe('require');
    // If `create` was killed after it stored only the ACL mode, the cluster still counts as new and so requires TLS for RPC.
    expect(await told('deny', { 'acl-mode': 'deny' })).toBe('require');
    for (const there of [{}, { 'acl-mode': 'deny' }]) expect(await told('off', there)).toBe('accept');
    expect(await told('deny', { 'rpc-tls': 'accept' })).toBe('accept');
  });

  it.each(['deny', 'off'] as const)('are all created and then left unchanged: %s', async (mode) => {
    const stores = { servers: memoryStore(), operators: memoryStore() };
    await ensureAccessSecrets(stores, { servers: named, mode }, certificates);
    const names = accessSecretsOf(servers);
    const made = await stores.servers.read(names);
    expect((await stores.servers.list()).toSorted()).toEqual([...names].sort());
    expect(made.get('https-ca')).toBe('-----BEGIN CERTIFICATE----- authority');
    // No management token may be stored while ACLs are off, because Moult sends any stored token with its requests.
    expect((await stores.operators.list()).includes(operatorSecretNames.management)).toBe(mode === 'deny');
    // An existing cluster keeps its mode, whatever a new one would get.
    await ensureAccessSecrets(
      stores,
      { servers: named, mode: mode === 'off' ? 'deny' : 'off' },
      certificates,
    );
    expect(await stores.servers.read(names)).toEqual(made);
  });

  // Safety rule: if a lost mode were regenerated as `off`, the next server would allow anonymous access.
  it.each(['acl-mode', 'rpc-tls', 'agent-token', 'first-token'])(
    'are never regenerated individually: %s',
    async (lost) => {
      const stores = await storesOfTokens();
      await stores.servers.delete([lost]);
      const again = ensureAccessSecrets(stores, { servers: named, mode: 'off' }, certificates);
      await expect(again).rejects.toThrow(`the cluster's secrets ${lost} are missing`);
      expect(await stores.servers.list()).not.toContain(lost);
    },
  );

  // Safety rule: if the operators' CA secret exists, the servers once had secrets too. Missing ones then count as lost, and not as a new
  // cluster.
  it.each(['https-authority', 'https-authority-replacement'])(
    'are not regenerated when all are lost: operators have %s',
    async (authority) => {
      const stores = await storesOfTokens();
      await stores.servers.delete(await stores.servers.list());
      // Store a gossip key, as `create` does before it checks the other secrets.
      await stores.servers.ensure('gossip-key', () => 'key');
      await stores.operators.delete(['https-authority']);
      await stores.operators.ensure(authority, () => 'KEY');
      const again = ensureAccessSecrets(stores, { servers: named, mode: 'off' }, certificates);
      await expect(again).rejects.toThrow('acl-mode, rpc-tls, agent-token, first-token are missing');
      expect(await stores.servers.list()).toEqual(['gossip-key']);
      await expect(readAccessMode(stores.servers, stores.operators)).rejects.toThrow('acl-mode');
    },
  );

  it('are regenerated if no server runs, except those that control authentication', async () => {
    const stores = await storesOfTokens();
    const wanted = { servers: named, mode: 'off', machines: 'none' } as const;
    const before = await stores.servers.read(['agent-token', 'first-token']);
    await stores.servers.delete(['agent-token', 'first-token']);
    await ensureAccessSecrets(stores, wanted, certificates);
    const after = await stores.servers.read(['agent-token', 'first-token']);
    expect(after.get('agent-token')).toMatch(/^[\da-f-]{36}$/);
    expect(after.get('agent-token')).not.toBe(before.get('agent-token'));
    // The management token is restored from the operators' copy.
    expect(after.get('first-token')).toBe(before.get('first-token'));

    await stores.operators.delete([operatorSecretNames.management]);
    await stores.servers.delete(['first-token']);
    await ensureAccessSecrets(stores, wanted, certificates);
    const first = (await stores.servers.read(['first-token'])).get('first-token');
    expect(first).toMatch(/^[\da-f-]{36}$/);
    expect((await stores.operators.read(['management-token'])).get('management-token')).toBe(first);

    await stores.servers.delete(['acl-mode', 'rpc-tls']);
    await expect(ensureAccessSecrets(stores, wanted, certificates)).rejects.toThrow(
      'acl-mode is deny if Consul required tokens, else off; rpc-tls is require',
    );
  });

  // Safety rule: if lost ACL secrets counted as "ACLs off", an image without ACLs could replace one that enforces them.
  it('do not count as off when they are lost', async () => {
    const { servers, operators } = await storesOfTokens();
    expect(await readAccessMode(servers)).toBe('deny');
    for (const lost of ['acl-mode', 'rpc-tls']) {
      const value = (await servers.read([lost])).get(lost) ?? '';
      await servers.delete([lost]);
      await expect(readAccessMode(servers)).rejects.toThrow(`${lost} are missing`);
      await servers.ensure(lost, () => value);
    }
    await servers.delete(['acl-mode', 'https-ca']);
    await expect(readAccessMode(servers, operators)).rejects.toThrow('acl-mode are missing');
    expect(await readAccessMode(memoryStore({ 'gossip-key': 'key' }), memoryStore())).toBe('off');
  });
});

/** The secrets of a cluster that was created with tokens. */
async function storesOfTokens(): Promise<{ readonly servers: AccessStore; readonly operators: AccessStore }> {
  const stores = { servers: memoryStore(), operators: memoryStore() };
  await ensureAccessSecrets(stores, { servers: named, mode: 'deny' }, certificates);
  return stores;
}

it('rotated certificates keep their CA and expire later, for every server', async () => {
  const stores = { servers: memoryStore(), operators: memoryStore() };
  await ensureAccessSecrets(stores, { servers: named, mode: 'off' }, certificates);
  await renewCertificates(stores, named, certificates);
  const authority = '-----BEGIN CERTIFICATE----- authority, extended';
  const made = await stores.servers.read(await stores.servers.list());
  expect(made.get('https-ca')).toBe(authority);
  for (const server of servers)
    expect(made.get(`https-${server}`)).toBe(`pair of ${server} by KEY ${authority}`);
});

/** Builds fake servers, and a record of the calls to them. `mode` is the stored ACL mode, and `read` the one that the servers started with. */
function place(mode: string, read: string): ConsulAccessPlace & { readonly made: string[] } {
  const made: string[] = [];
  const acl = {
    isOn: () => Promise.resolve(read !== 'off'),
    asks: () => Promise.resolve(read === 'deny'),
    setPolicy: () => Promise.resolve(),
    tokens: () => Promise.resolve([]),
    makeToken: ({ policy }: { readonly policy: string }) => Promise.resolve(void made.push(policy)),
  } as unknown as ConsulAcl;
  return {
    servers,
    acl: () => Promise.resolve(acl),
    secrets: memoryStore({ 'acl-mode': mode, 'first-token': 'first', 'agent-token': 'agent' }),
    operators: memoryStore(),
    made,
  };
}

const modeOf = async ({ secrets }: ConsulAccessPlace): Promise<string | undefined> =>
  (await secrets.read([serverSecretNames.mode])).get(serverSecretNames.mode);

describe('enabling ACLs on running servers', () => {
  // Safety rule: a server that required tokens before the others have them would drop out of the cluster.
  it('makes tokens optional first and required later, with a restart of every server in between', async () => {
    const off = place('off', 'off');
    expect(await demandToken(off, 'now')).toEqual({ kind: 'not-read', servers });
    expect([await modeOf(off), off.made]).toEqual(['allow', []]);
    // The next stage of enabling ACLs must wait until the servers have restarted with the current one.
    expect(await demandToken(off, 'now')).toEqual({ kind: 'not-read', servers });
    expect(await modeOf(off)).toBe('allow');

    const allow = place('allow', 'allow');
    expect(await demandToken(allow, 'now')).toEqual({ kind: 'not-read', servers });
    expect([await modeOf(allow), allow.made]).toEqual(['deny', ['moult-agents', 'moult', 'moult-operator']]);
    expect(await allow.operators.list()).toContain(operatorSecretNames.management);
  });

  // Safety rule: before Consul 1.15, the first server that restarts with ACLs refuses all requests, so the rolling restart would stop
  // there.
  it.each(['1.8.7', '1.14.11', 'unknown'])('is refused on Consul %s', async (old) => {
    const off = place('off', 'off');
    const version = (server: string) => Promise.resolve(server === 'consul-2' ? old : '2.1.0');
    expect(await demandToken({ ...off, version }, 'now')).toEqual({ kind: 'too-old', version: old });
    expect(await modeOf(off)).toBe('off');
    const mended = { ...off, version: () => Promise.resolve('1.15.0') };
    expect(await demandToken(mended, 'now')).toEqual({ kind: 'not-read', servers });
  });

  it('does nothing unless it was requested', async () => {
    const off = place('off', 'off');
    expect(await demandToken(off, 'if-wanted')).toEqual({ kind: 'unchanged' });
    expect(await modeOf(off)).toBe('off');
  });
});

it('ACL rules quote any characters in a name', () => {
  expect(agentRules(['consul-1'])).toContain('agent "consul-1" { policy = "write" }');
  const rules = applicationRules({ name: 'shop', prefix: 'a"b/' });
  expect(rules).toContain(String.raw`key_prefix "a\"b/" { policy = "write" }`);
  expect(rules).not.toContain('key_prefix ""');
});

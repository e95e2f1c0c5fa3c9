import { expect, test } from 'vitest';
import type { AgentSelf, GossipMember } from '../client/agent.js';
import { memoryStore } from '../test-support/memory-store.js';
import { agentConfiguration } from './agent-configuration.js';
import { agentsWithoutCertificate, agentTlsOf, readRpcTls, rpcTlsOf } from './rpc-tls.js';

const none = { CertFile: '', VerifyOutgoing: false, VerifyServerHostname: false };
const certified = { ...none, CertFile: '/run/pair' };
const calls = { ...certified, VerifyOutgoing: true };

/** The same settings as older and newer Consul versions report them. */
const toldBy = (settings: object, refuses?: boolean): readonly AgentSelf[] =>
  [
    { ...settings, VerifyIncomingRPC: refuses },
    { TLS: { InternalRPC: { ...settings, VerifyIncoming: refuses } } },
  ].map((told) => ({ settings: told }) as unknown as AgentSelf);

test.each([
  ['none', none, false, 'off'],
  ['accept', certified, false, 'on'],
  ['use', calls, false, 'on'],
  // Without hostname verification, any agent's certificate would pass as a server's.
  ['use', calls, true, 'on'],
  ['require', { ...calls, VerifyServerHostname: true }, true, 'named'],
])(
  'a server’s RPC TLS mode is read from its settings and determines its agents’ mode: %s',
  (does, settings, refuses, agent) => {
    for (const self of toldBy(settings, refuses)) {
      expect(rpcTlsOf(self)).toBe(does);
      expect(agentTlsOf(rpcTlsOf(self))).toBe(agent);
    }
  },
);

// Safety rule: a server whose report lacks a TLS setting must not be assumed to have no TLS, or agents would send tokens in plain text.
test.each([
  ['nothing', {}, undefined],
  ['no certificate', { ...calls, CertFile: undefined }, true],
  ['no outgoing verification setting', { ...calls, VerifyOutgoing: undefined }, true],
  ['no incoming verification setting', calls, undefined],
])('a server that reports %s is not assumed to have no TLS', (_, settings, refuses) => {
  for (const self of toldBy(settings, refuses)) expect(rpcTlsOf(self)).toBe('not-told');
  expect(agentTlsOf('not-told')).toBe('on');
});

test('the default mode is accept, and an unknown mode is an error', async () => {
  expect(await readRpcTls(memoryStore())).toBe('accept');
  expect(await readRpcTls(memoryStore({ 'rpc-tls': 'require' }))).toBe('require');
  await expect(readRpcTls(memoryStore({ 'rpc-tls': 'yes' }))).rejects.toThrow(
    'must be accept, use or require',
  );
});

const member = (name: string, more: Partial<GossipMember> = {}): GossipMember => ({
  name,
  address: '10.0.0.9',
  role: 'client',
  status: 'alive',
  ...more,
});

// Safety rule: once servers require TLS, they refuse agents without a valid certificate, which cuts off those agents' applications.
test('agents without a valid certificate are listed', () => {
  const members = [
    member('consul-1', { role: 'server' }),
    ...['orders-1', 'shop-1', 'shop-2', 'till', 'old-1'].map((name) => member(name)),
    member('gone-1', { status: 'left' }),
  ];
  const applications = [
    { name: 'shop', prefix: 'shop/', ends: null, agent: 'certified' },
    { name: 'till', prefix: 'till/', ends: null },
    { name: 'old', prefix: 'old/', ends: '2026-01-01T00:00:00.000Z', agent: 'certified' },
  ] as const;
  const at = (day: string): readonly string[] =>
    agentsWithoutCertificate(members, applications, Date.parse(day));
  expect(at('2025-12-31')).toEqual(['orders-1', 'till']);
  expect(at('2026-01-02')).toEqual(['orders-1', 'till', 'old-1']);
});

test('an agent uses the option names of its servers’ version, and verifies their hostname once they have one', () => {
  const told = {
    datacenter: 'prod',
    name: 'shop',
    servers: ['10.0.0.16'],
    gossipKey: 'key',
    token: 'token',
    tls: 'on',
    version: '1.8.7',
  } as const;
  const files = {
    ca_file: '/etc/consul.d/ca.pem',
    cert_file: '/etc/consul.d/cert.pem',
    key_file: '/etc/consul.d/key.pem',
    verify_outgoing: true,
  };
  const base = { datacenter: 'prod', node_name: 'shop', retry_join: ['10.0.0.16'], encrypt: 'key' };
  const acl = { enabled: true, default_policy: 'deny', tokens: { agent: 'token', default: 'token' } };
  expect(agentConfiguration(told)).toEqual({ ...base, acl, ...files });
  expect(agentConfiguration({ ...told, tls: 'named', version: '2.1.0', token: null })).toEqual({
    ...base,
    tls: { internal_rpc: { ...files, verify_server_hostname: true } },
  });
  // A server without a certificate refuses RPC over TLS.
  expect(agentConfiguration({ ...told, tls: 'off' })).toEqual({ ...base, acl });
});

// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const script = join(import.meta.dirname, '../recipe/files/lib/consul-doors');
let folder: string;

const told = `await_imds() { :; }
required() { case $1 in node) echo consul-1 ;; environment) echo prod ;; esac; }
`;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'doors-'));
  for (const name of ['bin', 'run/config', 'run/secrets', 'data'])
    mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, 'service-address'), '10.0.1.16\n');
  writeFileSync(join(folder, 'metadata.sh'), told);
  writeFileSync(join(folder, 'service.sh'), 'consul_type() { echo server; }\n');
  writeFileSync(join(folder, 'bin/chgrp'), '#!/bin/sh\n', { mode: 0o755 });
  configure({});
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Writes the base configuration, as consul-configure would. */
function configure(base: object): void {
  writeFileSync(join(folder, 'run/config/consul.json'), JSON.stringify(base));
}

/** The additional configuration that consul-doors writes for these secrets, or undefined if it writes none. */
function doors(secrets: Readonly<Record<string, string>>, version = '1.8.7'): unknown {
  for (const [name, text] of Object.entries(secrets)) writeFileSync(join(folder, 'run/secrets', name), text);
  writeFileSync(join(folder, 'consul-version'), `${version}\n`);
  const text = readFileSync(script, 'utf8')
    .replaceAll('/usr/lib/moult', folder)
    .replaceAll('/run/moult', folder)
    .replaceAll('/run/consul', join(folder, 'run'))
    .replaceAll('/var/lib/moult/data', join(folder, 'data'));
  const env = { PATH: `${join(folder, 'bin')}:${process.env['PATH'] ?? ''}` };
  const { status, stderr } = spawnSync('sh', ['-c', text, 'consul-doors'], { encoding: 'utf8', env });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  const written = join(folder, 'run/config/doors.json');
  return existsSync(written) ? JSON.parse(readFileSync(written, 'utf8')) : undefined;
}

const own = { 'https-consul-1': 'pair', 'https-ca': 'ca', 'agent-token': 'agent', 'first-token': 'first' };

test('without a certificate, no additional configuration is written', () => {
  expect(doors({ 'gossip-key': 'key', 'https-consul-2': 'of another' })).toBeUndefined();
});

test('clients connect to the service address over TLS, and need a certificate if ACLs are disabled', () => {
  const open = doors({ ...own, 'acl-mode': 'off' });
  expect(open).toMatchObject({
    ports: { https: 8501, grpc: 8503 },
    addresses: { https: '10.0.1.16 127.0.0.1', grpc: '10.0.1.16 127.0.0.1' },
    verify_incoming_https: true,
  });
  expect(open).not.toHaveProperty('acl');
  expect(open).not.toHaveProperty('verify_outgoing');
});

test.each([
  [{ 'server-registration': 'deny' }, true],
  [{ 'server-registration': 'denied' }, true],
  [{ 'server-registration': 'Allow\r\n' }, false],
  [{}, false],
])('with %j, a server refuses to register checks: %s', (secret, isRefused) => {
  const { http_config: http } = doors({ ...own, ...secret }) as { http_config?: object };
  const blocked = { block_endpoints: ['/v1/agent/check/register', '/v1/agent/service/register'] };
  expect(http).toEqual(isRefused ? blocked : undefined);
});

// Safety rule: servers switch ACL mode one at a time, so no mode may refuse a client that the servers in the previous mode accept.
test.each([
  ['allow', true],
  ['deny', false],
])('with ACL mode %s, a client certificate is required: %s', (mode, needed) => {
  expect(doors({ ...own, 'acl-mode': mode })).toMatchObject({
    verify_incoming_https: needed,
    acl: {
      enabled: true,
      default_policy: mode,
      tokens: { agent: 'agent', agent_master: recovery(), master: 'first' },
    },
  });
});

/** Reads Consul's agent recovery token, which the instance uses to join the other members. */
const recovery = (): string => readFileSync(join(folder, 'run/recovery-token'), 'utf8');

// Safety rule: if the agent token equalled the recovery token, the leader would grant it only recovery rights, which cannot register a node
// (hashicorp/consul#20711).
test.each(['1.8.7', '2.1.0'])('the agent token of Consul %s differs from the recovery token', (version) => {
  const told = { ...own, 'acl-mode': 'deny' };
  const { acl } = doors(told, version) as { readonly acl: { readonly tokens: Record<string, string> } };
  const { agent, agent_recovery, agent_master = agent_recovery } = acl.tokens;
  expect(agent).toBe('agent');
  expect(agent_master).toBe(recovery());
  expect(agent_master).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
  expect(statSync(join(folder, 'run/recovery-token')).mode & 0o777).toBe(0o600);
  // Each instance generates its own recovery token.
  const before = recovery();
  doors(told, version);
  expect(recovery()).not.toBe(before);
});

// Safety rule: a `default` token would also authorize API requests that have no token.
test.each([
  ['1.16.6', false],
  ['1.17.0', true],
  ['2.1.0', true],
])('Consul %s answers DNS with a token: %s', (version, hasToken) => {
  const { acl } = doors({ ...own, 'acl-mode': 'deny' }, version) as {
    readonly acl: { readonly tokens: Record<string, string> };
  };
  expect(acl.tokens).not.toHaveProperty('default');
  expect(acl.tokens['dns']).toBe(hasToken ? 'agent' : undefined);
});

const files = (): Record<string, string> => {
  const pair = join(folder, 'run/secrets/https-consul-1');
  return { ca_file: join(folder, 'run/secrets/https-ca'), cert_file: pair, key_file: pair };
};

// Safety rule: servers enable TLS for RPC one at a time, so each stage must be compatible with the previous one.
test.each([
  ['accept', {}, false],
  ['use', { verify_outgoing: true }, false],
  ['require', { verify_outgoing: true, verify_server_hostname: true }, true],
])('TLS for RPC is enabled in stages: %s', (stage, calls, refuses) => {
  const told = { ...own, 'acl-mode': 'deny', 'rpc-tls': stage };
  const older = doors(told);
  expect(older).toMatchObject({ ...files(), ...calls, verify_incoming_rpc: refuses });
  const newer = doors(told, '1.12.0') as { readonly tls: { readonly internal_rpc: unknown } };
  expect(newer.tls.internal_rpc).toEqual({ ...files(), ...calls, verify_incoming: refuses });
  if (stage !== 'accept') return;
  expect(older).not.toHaveProperty('verify_outgoing');
  // Without the `rpc-tls` secret, a server behaves as in the stage `accept`: it accepts TLS but does not use it for its own calls.
  rmSync(join(folder, 'run/secrets/rpc-tls'));
  const untold = doors({ ...own, 'acl-mode': 'deny' });
  expect(untold).toMatchObject({ ...files(), verify_incoming_rpc: false });
  expect(untold).not.toHaveProperty('verify_outgoing');
});

test('the configuration uses the option names of the Consul version', () => {
  const listener = { cert_file: join(folder, 'run/secrets/https-consul-1'), verify_incoming: false };
  for (const version of ['1.14.0', '2.1.0', '2.0.1+ent']) {
    const configured = doors({ ...own, 'acl-mode': 'deny' }, version);
    expect(configured).toMatchObject({
      ports: { https: 8501, grpc: -1, grpc_tls: 8503 },
      tls: { https: listener, grpc: listener },
      acl: { tokens: { agent: 'agent', agent_recovery: recovery(), initial_management: 'first' } },
    });
    expect(configured).not.toHaveProperty('cert_file');
  }
});

test('if Consul supports only one certificate, servers with RPC over TLS keep theirs', () => {
  const configured = doors({ ...own, 'acl-mode': 'off', 'tls-ca': 'ca' });
  expect(configured).not.toHaveProperty('cert_file');
  expect(configured).toMatchObject({ verify_incoming_https: true });
  expect(doors({ 'rpc-tls': 'use' }, '2.1.0')).not.toHaveProperty('tls.internal_rpc');
});

// Safety rule: in an older cluster, Consul's CA may have issued a client a certificate with a server's name, which would pass as a server.
test('servers issue agent certificates only in a cluster that was created with ACLs and TLS', () => {
  const told = { ...own, 'acl-mode': 'deny', 'rpc-tls': 'require' };
  const certifies = { auto_encrypt: { allow_tls: true } };
  const data = join(folder, 'data/consul/raft');
  expect(doors(told)).not.toHaveProperty('auto_encrypt');
  configure({ bootstrap_expect: 3 });
  expect(doors({ ...told, 'rpc-tls': 'accept' })).not.toHaveProperty('auto_encrypt');
  mkdirSync(data, { recursive: true });
  expect(doors(told)).not.toHaveProperty('auto_encrypt');
  rmSync(data, { recursive: true });
  expect(doors(told)).toMatchObject(certifies);
  // Simulate a replacement instance, which has a fresh configuration but the same data volume.
  configure({});
  mkdirSync(data, { recursive: true });
  expect(doors(told, '2.1.0')).toMatchObject(certifies);
  expect(doors({ ...told, 'rpc-tls': 'use' })).not.toHaveProperty('auto_encrypt');
});

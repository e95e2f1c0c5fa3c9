import { expect, test } from 'vitest';
import { agentConfiguration } from './agent-configuration.js';

test('an agent with auto_encrypt gets the CA certificate and its token, but no certificate file', () => {
  const told = {
    datacenter: 'prod',
    name: 'shop',
    servers: ['10.0.0.16'],
    gossipKey: 'key',
    token: 'token',
    tls: 'named',
    certifiedBy: 'servers',
  } as const;
  const rpc = { ca_file: '/etc/consul.d/ca.pem', verify_outgoing: true, verify_server_hostname: true };
  const rest = {
    datacenter: 'prod',
    node_name: 'shop',
    retry_join: ['10.0.0.16'],
    encrypt: 'key',
    auto_encrypt: { tls: true },
    acl: { enabled: true, default_policy: 'deny', tokens: { agent: 'token', default: 'token' } },
  };
  expect(agentConfiguration({ ...told, version: '1.8.7' })).toEqual({ ...rest, ...rpc });
  expect(agentConfiguration({ ...told, version: '2.1.0' })).toEqual({ ...rest, tls: { internal_rpc: rpc } });
});

import { expect, test } from 'vitest';
import { images } from '../cluster/index.js';

const request = (settings: object) =>
  ({ version: '1.14.11', architecture: 'x86_64', settings }) as Parameters<typeof images.image>[0];

test('settings beside the reserved ones are accepted as paths or as blocks, and Consul gets blocks', () => {
  const settings = {
    'acl.token_ttl': '10s',
    acl: { policy_ttl: '5s' },
    performance: { rpc_hold_timeout: '8s' },
    tls: { defaults: { tls_min_version: 'TLSv1_3' } },
    node_meta: { 'Team.Name': 'a' },
  };
  expect(images.problems(request(settings))).toEqual([]);
  const { 'acl.token_ttl': token_ttl, ...blocks } = settings;
  expect(JSON.parse(images.image(request(settings)).parameters?.['SETTINGS'] ?? '')).toEqual({
    ...blocks,
    acl: { policy_ttl: '5s', token_ttl },
  });
});

test.each([
  [{ acl: { tokens: { default: 'a' } } }, 'acl.tokens.default'],
  [{ acl: [{ down_policy: 'allow' }] }, 'acl.down_policy'],
  [{ acl: { Default_Policy: 'allow' } }, 'acl.Default_Policy'],
  [{ 'acl.enabled': false }, 'acl.enabled'],
  [{ 'tls.internal_rpc': { verify_incoming: false } }, 'tls.internal_rpc.verify_incoming'],
  [{ performance: { raft_multiplier: 5 } }, 'performance.raft_multiplier'],
  [{ ports: { http: 80, serf_wan: -1 } }, 'ports.http'],
])('%j is refused', (settings, name) => {
  expect(images.problems(request(settings)).map(({ key }) => key)).toEqual([`service.settings.${name}`]);
});

test('a plan warns that autopilot settings do not reach a running cluster', () => {
  expect(images.warnings?.(request({ 'autopilot.min_quorum': 3 }))).toEqual([
    expect.stringContaining('only when a cluster is created'),
  ]);
  expect(images.warnings?.(request({}))).toEqual([]);
});

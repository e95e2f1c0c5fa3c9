import { expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { adoptedSettings } from './connect-adopted.js';
import type { MemberNode } from '../../adopted/cluster/record.js';

const node = (api: MemberNode['api']): MemberNode => ({
  name: 'kv-1',
  instance: 'i-1',
  zone: 'a',
  address: '10.0.0.1',
  volume: 'vol-1',
  data: '/var/lib/etcd',
  mount: { at: '/var/lib/etcd', uuid: 'u', type: 'ext4', options: 'defaults' },
  api,
});

test('only the address variables are changed to point at the tunnel', () => {
  const nodes = [node({ scheme: 'https', host: '10.0.0.1', port: 2379 })];
  const addresses = ['127.0.0.1:4001', '127.0.0.1:4002'];
  expect(adoptedSettings(adoptable.etcd, { nodes }, addresses).variables).toEqual({
    ETCDCTL_API: '3',
    ETCDCTL_ENDPOINTS: 'https://127.0.0.1:4001,https://127.0.0.1:4002',
  });
});

test("consul verifies the certificate against the member's name", () => {
  const nodes = [node({ scheme: 'https', host: '10.0.0.1', port: 8501, name: 'server.dc1.consul' })];
  expect(adoptedSettings(adoptable.consul, { nodes }, ['127.0.0.1:4001']).variables).toEqual({
    CONSUL_HTTP_ADDR: 'https://127.0.0.1:4001',
    CONSUL_TLS_SERVER_NAME: 'server.dc1.consul',
  });
});

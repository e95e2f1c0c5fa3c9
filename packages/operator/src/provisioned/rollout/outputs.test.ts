import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import { consulLoopback } from '@moult/consul-probe/internal';
import { etcd as etcdDefinition } from '@moult/etcd-probe/service';
import { description as consul } from '../../testing/test-session.js';
import { outputsOf, parametersOf } from './outputs.js';

const clients = {
  securityGroupId: 'sg-0c',
  ports: [{ name: 'client', port: 2379, protocol: 'tcp' }],
  from: [],
} as const;
const etcd: ClusterDescription = { ...consul, cluster: 'etcd', clients };

const certificate = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----';

// Safety rule: the outputs are stored as unencrypted SSM parameters, which many principals can read.
test('no private key is published, wherever it appears', () => {
  const key = '-----BEGIN PRIVATE KEY-----\nMIGH\n-----END PRIVATE KEY-----';
  expect(outputsOf(etcd, etcdDefinition, `${key}\n${certificate}`).authority).toBe(certificate);
  expect(outputsOf(etcd, etcdDefinition, key).authority).toBeNull();
});

test('the outputs have the open endpoints and the CA certificate', () => {
  const found = outputsOf(etcd, etcdDefinition, `${certificate}\n`);
  expect(parametersOf(found)).toEqual({
    'vpc-id': 'vpc-0a',
    addresses: '10.7.0.16,10.7.1.16,10.7.2.16',
    endpoints: 'https://10.7.0.16:2379,https://10.7.1.16:2379,https://10.7.2.16:2379',
    authority: certificate,
    'clients-security-group': 'sg-0c',
  });
});

test('the outputs have the DNS names of a cluster with a hosted zone', () => {
  const cluster = 'etcd.prod.example.com';
  const nodes = { 'etcd-1': `etcd-1.${cluster}`, 'etcd-2': `etcd-2.${cluster}` };
  const names = { zoneId: 'Z1', domain: 'etcd.prod', cluster, nodes };
  const found = outputsOf({ ...etcd, names }, etcdDefinition, null);
  expect(parametersOf(found)).toMatchObject({
    name: cluster,
    'node-names': `etcd-1.${cluster},etcd-2.${cluster}`,
  });
});

// Safety rule: a closed port is not published as an endpoint.
test('a cluster without clients has addresses, but no endpoints', () => {
  const found = outputsOf(consul, consulLoopback, null);
  expect(parametersOf(found)).toEqual({ 'vpc-id': 'vpc-0a', addresses: '10.7.0.16,10.7.1.16,10.7.2.16' });
  expect(found).toMatchObject({ endpoints: [], authority: null, clients: null, names: null });
  expect(outputsOf({ ...etcd, clients: { ...clients, ports: [] } }, etcdDefinition, null).endpoints).toEqual(
    [],
  );
});

test('a database gives a connection string instead of HTTPS endpoints', () => {
  const served = {
    port: 5432,
    authority: 'ca',
    buildConnectionString: (all: readonly string[]) => `db://${all.join()}`,
  };
  const client = {
    port: 5432,
    addresses: 'each',
    example: '',
    settings: () => ({ variables: {}, files: {} }),
    served,
  } as const;
  const open = {
    securityGroupId: 'sg-1',
    from: [],
    ports: [{ name: 'client', port: 5432, protocol: 'tcp' as const }],
  };
  const found = outputsOf({ ...etcd, clients: open }, { client }, null);
  const endpoints = etcd.nodes.map(({ serviceAddress }) => `${serviceAddress}:5432`).join();
  expect(parametersOf(found)).toMatchObject({ endpoints, 'connection-string': `db://${endpoints}` });
});

import { consul } from '@moult/consul-probe/service';
import { clusterValues, observerOf } from '@moult/operator';
import { type ClusterConnection, requireCapability, type SecretStore } from '@moult/service';
import { expect, test } from 'vitest';
import { asService, serviceDefinition } from './adapter.js';
import { clusterRelease, type InfraRelease } from './release.js';
import type { Service } from './service.js';
import { consulForClients, consulService, etcdService } from './services.js';

const connection = { nodes: ['kv-1', 'kv-2'] } as unknown as ClusterConnection;

function storeOf(values: Readonly<Record<string, string>>): SecretStore {
  return {
    list: () => Promise.resolve(Object.keys(values)),
    read: () => Promise.resolve(new Map(Object.entries(values))),
  } as unknown as SecretStore;
}

test('a built-in service maps back to its definition, with the capabilities that a Service lacks', () => {
  expect(serviceDefinition(consulForClients)).toBe(consul);
  expect(serviceDefinition(consul)).toBe(consul);
});

test('a copy of a built-in service uses the members that it overrides', () => {
  const definition = serviceDefinition({
    ...etcdService,
    loginUser: 'ubuntu',
    instanceTags: () => ({ team: 'a' }),
  });
  const provisioning = requireCapability(definition, 'provisioning');
  const { loginUser, awsCalls } = provisioning;
  expect([
    loginUser,
    provisioning.instanceTags({ environment: 'prod', cluster: 'etcd', nodes: [] }),
    awsCalls,
  ]).toEqual(['ubuntu', { team: 'a' }, ['ssm']]);
});

test('a method that a program assigns to a built-in service is used', () => {
  const service = asService(consul);
  service.instanceTags = () => ({ team: 'a' });
  const provisioning = requireCapability(serviceDefinition(service), 'provisioning');
  expect(provisioning.instanceTags({ environment: 'prod', cluster: 'consul', nodes: [] })).toEqual({
    team: 'a',
  });
});

// Safety rule: a service that a program copies with spread syntax must keep its feature checks. Otherwise an image without authentication
// could be rolled into a cluster that requires it.
test.each([
  [{ 'acl-mode': 'deny', 'rpc-tls': 'require' }, ['authentication', 'rpc-tls']],
  [{ 'acl-mode': 'off', 'rpc-tls': 'use' }, ['rpc-tls']],
  [{}, []],
])(
  'a copy of the first Consul service still knows which features its images lack: %j',
  async (secrets, missing) => {
    const provisioning = requireCapability(serviceDefinition({ ...consulService }), 'provisioning');
    expect(await provisioning.missingFeatures?.(storeOf(secrets))).toEqual(missing);
  },
);

test('a copy keeps the rotations that its form has, by identity', () => {
  const { mesh: _, ...rotations } = consul.rotations ?? {};
  expect(serviceDefinition({ ...consulForClients }).rotations).toEqual(rotations);
  expect(serviceDefinition({ ...consulForClients }).rotations?.['rpc']).toBe(consulForClients.rpcTls);
});

test('a service of another program is observed, written and read through its own methods', async () => {
  const seen = { members: [], guard: { kind: 'not-needed' }, unsafe: [] } as const;
  const own = {
    ...etcdService,
    written: new Map<string, string>(),
    rules: () => {
      throw new Error('rules need a version');
    },
    looker: () => ({ look: () => Promise.resolve(seen) }),
    members: () => ({ write: () => Promise.resolve(), missing: () => Promise.resolve(['a on kv-2']) }),
    writer(_: unknown, label: string) {
      const writeKey = ({ key, value }: { key: string; value: string }) =>
        Promise.resolve(this.written.set(key, `${value} by ${label}`));
      return Promise.resolve({ label, writeKey, deleteKey: () => Promise.resolve() });
    },
  };
  const definition = serviceDefinition(own satisfies Service);
  expect(await observerOf(definition, connection).look([])).toBe(seen);
  const [cluster, values] = [clusterValues(definition, connection), new Map([['a', '1']])];
  await cluster.write(values);
  expect([...own.written]).toEqual([['a', '1 by kv-1']]);
  expect(await cluster.missing(values)).toEqual(['a on kv-2']);
});

test('every earlier release of a chain is adapted', () => {
  const release = {
    service: consulForClients,
    previous: { service: consulService, previous: { service: consulService } },
  };
  expect(clusterRelease(release as InfraRelease).previous?.previous?.service.contractVersion).toBe(1);
});

import type { ClusterDescription } from '@moult/cluster-stack';
import type { MemberSeen, ServiceSeen } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { rulesForRun } from '@moult/operator';
import { consulService, etcdService, postgresService } from './services.js';

const description: ClusterDescription = {
  environment: 'dev',
  cluster: 'etcd',
  release: 'r1',
  region: 'us-east-1',
  cidr: '10.7.0.0/16',
  vpcId: 'vpc-1',
  securityGroupId: 'sg-1',
  imageId: 'ami-1',
  launchTemplate: { id: 'lt-1', version: 1 },
  nodes: ['etcd-1', 'etcd-2', 'etcd-3'].map((name, at) => ({
    name,
    zone: 'a',
    subnetId: 'subnet-1',
    volumeId: `vol-${String(at)}`,
    serviceAddress: `10.7.${String(at)}.16`,
  })),
};

test("an etcd node's tags list all members; a Consul server discovers its peers", () => {
  expect(etcdService.instanceTags(description)).toEqual({
    'moult:members': 'etcd-1=10.7.0.16,etcd-2=10.7.1.16,etcd-3=10.7.2.16',
  });
  expect(consulService.instanceTags(description)).toEqual({
    'consul-type': 'server',
    'moult:secrets': 'gossip-key',
  });
});

test('five members with the longest addresses still fit into one tag', () => {
  const nodes = [1, 2, 3, 4, 5].map((at) => ({
    name: `etcd-${String(at)}`,
    zone: 'a',
    subnetId: 'subnet-1',
    volumeId: `vol-${String(at)}`,
    serviceAddress: '172.168.255.255',
  }));
  // EC2 allows 256 characters in a tag's value.
  for (const value of Object.values(etcdService.instanceTags({ ...description, nodes }))) {
    expect(value.length).toBeLessThanOrEqual(256);
  }
});

test('etcd opens only its peer port, and not its client port', () => {
  expect(etcdService.peerPorts).toEqual([{ name: 'peers', port: 2380, protocol: 'tcp' }]);
});

test('an etcd operator needs a certificate; a Consul operator reads no secret', () => {
  expect(etcdService.operatorSecrets).toEqual(['client-ca', 'operator']);
  expect(consulService.operatorSecrets).toEqual([]);
});

const seen = (...versions: string[]): ServiceSeen => ({
  members: versions.map((version, at): MemberSeen => ({
    node: `consul-${String(at + 1)}`,
    at: 0,
    answer: {
      kind: 'answered',
      healthy: true,
      version,
      term: 2,
      leader: 'consul-1',
      voters: [],
      appliedIndex: 9,
      sentinel: 'unread',
      digest: '',
    },
  })),
  guard: { kind: 'unread' },
  unsafe: [],
  electionTimeoutMs: 5_000,
});

test('PostgreSQL gets certificates for its etcd, and passwords that a second run keeps', async () => {
  const kept = new Map<string, string>();
  const store = {
    list: () => Promise.resolve([...kept.keys()]),
    deleteAll: () => Promise.reject(new Error('there is nothing to delete')),
    ensure: (name: string, make: () => string) => {
      const isNew = !kept.has(name);
      if (isNew) kept.set(name, make());
      return Promise.resolve(isNew ? 'created' : 'found');
    },
  } as unknown as Parameters<typeof postgresService.ensureSecrets>[0];
  await postgresService.ensureSecrets(store, description, Date.now());
  const before = new Map(kept);
  await postgresService.ensureSecrets(store, description, Date.now());
  expect(kept).toEqual(before);
  const passwords = ['superuser-password', 'replication-password', 'api-password'].map((name) =>
    kept.get(name),
  );
  expect(new Set(passwords).size).toBe(3);
  for (const password of passwords) expect(password).toMatch(/^[\w-]{32}$/);
  for (const name of postgresService.operatorSecrets) expect(kept.has(name)).toBe(true);
});

test('psql gets the addresses of all members, and connects to the primary', () => {
  const { variables, files } = postgresService.client?.settings(
    ['127.0.0.1:5001', '127.0.0.1:5002'],
    new Map([['superuser-password', 'secret']]),
  ) ?? { variables: {}, files: {} };
  expect(variables).toMatchObject({
    PGHOST: '127.0.0.1,127.0.0.1',
    PGPORT: '5001,5002',
    PGTARGETSESSIONATTRS: 'read-write',
    PGPASSWORD: { file: 'password', as: 'text' },
  });
  expect(files).toMatchObject({ password: 'secret' });
});

// The rules must come from the running version, not the target: the leader is upgraded last, and would be asked for a leadership transfer
// that its old version does not support.
test("an old leader is not asked to transfer leadership, and the bake time follows the members' election timeout", () => {
  const { traits } = consulService.rules(seen('1.14.11', '1.15.0'), '1.15.0');
  expect(traits).toMatchObject({ leadership: 'election', electionTimeoutMs: 5_000 });
  expect(consulService.rules(seen(), '1.15.0').traits.leadership).toBe('transfer');
});

test('a resumed run uses the rules of its plan, even if the members have changed since', () => {
  const service = { name: 'consul', leadership: 'election', electionTimeoutMs: 5_000 } as const;
  expect(rulesForRun(consulService, { service, serviceVersion: '1.15.0' }).traits).toEqual(service);
});

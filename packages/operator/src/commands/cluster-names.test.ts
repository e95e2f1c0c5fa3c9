// @module-tag programs
import { regionalRole } from '@moult/cluster-stack/internal';
import { etcdService } from '@moult/etcd-probe/internal';
import { expect, test } from 'vitest';
import { clusterNameSchema } from '../account/settings/cluster-name.js';
import { mergeConfig } from '../account/settings/merge.js';
import { commandHints } from '../messages/command-hints.js';
import type { AwsAnswers } from '../testing/aws-clients.js';
import { fakeTerraform } from '../testing/fake-terraform.js';
import { clusterTags, type RecordedSession, recordedSession } from '../testing/recorded-session.js';
import { refuseOtherService } from '../provisioned/session/cluster-owner.js';
import { locateByRelease } from '../locate/by-release.js';
import { applyStack } from '../provisioned/rollout/apply-stack.js';
import { storesOf } from '../provisioned/session/cluster-session.js';
import { destroy, admitStep } from '../testing/run-commands.js';
import { selectHintOptions } from '../locate/hints.js';

const record = 'moult/prod/orders/service';
const orders = { environment: 'prod', cluster: 'orders' };

/** A session of the Consul release on a named cluster. */
function named(cluster: string, answers: AwsAnswers = {}): RecordedSession {
  const account = recordedSession(answers);
  const { session } = fakeTerraform(account.session);
  return { ...account, session: { ...session, config: { ...session.config, cluster } } };
}

function volumesOf(...owners: readonly Readonly<Record<string, string>>[]): AwsAnswers {
  const Volumes = owners.map((owner, at) => ({
    VolumeId: `vol-${String(at)}`,
    Tags: clusterTags({ ...owner, node: `${owner['cluster'] ?? ''}-1` }),
  }));
  return { DescribeVolumesCommand: { Volumes } };
}

const secrets = { GetParametersByPathCommand: { Parameters: [{ Name: '/moult/prod/orders/key' }] } };

function isAccepted(cluster: string): boolean {
  const values = { environment: 'prod', region: 'us-east-1', keyPair: 'operator', cluster };
  return mergeConfig({ flags: {}, environment: {}, file: { name: 'file', values } }).kind === 'config';
}

test('a name that reaches another cluster’s SSM folders is refused', () => {
  expect(['etcd-access', 'etcd-outputs', 'etcd-access-2', 'etcd-accessory'].filter(isAccepted)).toEqual([]);
  expect(['etcd/x', 'etcd*', 'Etcd', 'etcd-', ''].filter(isAccepted)).toEqual([]);
  expect(['a', 'orders-eu', 'access'].every(isAccepted)).toBe(true);
});

test('the longest name fits the limits of IAM and of tags', () => {
  const names = Array.from({ length: 64 }, (_, length) => 'a'.repeat(length));
  const cluster = names.findLast((name) => clusterNameSchema.safeParse(name).success) ?? '';
  const role = regionalRole({ environment: 'e'.repeat(24), cluster, region: 'us-isof-south-1' });
  expect(role.length).toBeLessThanOrEqual(64);
  const nodes = [1, 2, 3, 4, 5].map((n) => ({
    name: `${cluster}-${String(n)}`,
    serviceAddress: '192.168.100.100',
  }));
  expect(etcdService.instanceTags(nodes)['moult:members']?.length).toBeLessThanOrEqual(256);
});

test('printed commands repeat the name, from a flag or from a variable', () => {
  const hint = (options: Record<string, string>): string => {
    const flags = selectHintOptions({ args: [], environment: { MOULT_CLUSTER: 'billing' }, options });
    return commandHints('infra-v1', 'create', 'bin', flags).other('destroy').text;
  };
  expect(hint({ cluster: 'orders' })).toBe('npx infra-v1 destroy --cluster orders');
  expect(hint({})).toBe('MOULT_CLUSTER=billing npx infra-v1 destroy');
});

test('the name of another built-in service is refused', async () => {
  const release = { ...recordedSession().session.release, package: { name: 'infra-v1', version: '1' } };
  const options = { environment: 'prod', region: 'us-east-1', keyPair: 'operator', cluster: 'etcd' };
  const invocation = {
    release,
    environment: {},
    options,
    args: [],
    serviceNames: ['etcd'],
  };
  await expect(locateByRelease(invocation, { name: 'policy' })).rejects.toMatchObject({
    reasons: ['other-service'],
  });
});

test.each([
  ['volumes', volumesOf(orders)],
  ['secrets', secrets],
])(
  'kept %s belong to the recorded service, or without a record to the service of that name',
  async (_, kept) => {
    const { session, store } = named('orders', kept);
    await expect(refuseOtherService(storesOf(session), 'consul')).rejects.toThrow(
      'were not created for consul',
    );
    await expect(refuseOtherService(storesOf(session), 'orders')).resolves.toBe('orders');
    store.objects.set(record, 'etcd\n');
    await expect(refuseOtherService(storesOf(session), 'orders')).rejects.toThrow('is a cluster of etcd');
    await expect(refuseOtherService(storesOf(session), 'etcd')).resolves.toBe('etcd');
  },
);

test('applying a stack records the service, also over a record that has no resources left', async () => {
  const { session, store } = named('orders', volumesOf({ cluster: 'billing' }));
  store.objects.set(record, 'etcd\n');
  // The command fails because the fake Terraform writes no state, but only after it has recorded the cluster's service.
  await applyStack(admitStep(session)).catch(() => undefined);
  expect(store.objects.get(record)).toBe('consul\n');
});

test('applying a stack refuses a name that another service has claimed since the session opened', async () => {
  const { session, store, writes } = named('orders', volumesOf(orders));
  store.objects.set(record, 'etcd\n');
  await expect(applyStack(admitStep(session))).rejects.toMatchObject({ reasons: ['other-service'] });
  expect(writes).toEqual([]);
});

test.each([
  ['a-b', { environment: 'prod-a', cluster: 'b' }],
  ['a-clients', { cluster: 'a' }],
  ['a', { cluster: 'a-clients' }],
])('a new cluster %s is refused if its resource names are taken', async (cluster, other) => {
  const { session, writes } = named(cluster, volumesOf(other));
  await expect(applyStack(admitStep(session))).rejects.toMatchObject({ reasons: ['name-taken'] });
  expect(writes).toEqual([]);
});

/** A role and a VPC with the names that prod/a-b would use, and a VPC of the same cluster name in another environment. */
const neighbours: AwsAnswers = {
  ListRolesCommand: { Roles: [{ RoleName: 'prod-a-b-us-east-1', Path: '/moult/prod-a/b/us-east-1/' }] },
  DescribeVpcsCommand: {
    Vpcs: [{ VpcId: 'vpc-1', Tags: clusterTags({ environment: 'dev', cluster: 'a-b' }) }],
  },
};

test('clean-up before a creation leaves the resources of other clusters', async () => {
  const { session, writes } = named('a-b', neighbours);
  await applyStack(admitStep(session)).catch(() => undefined);
  expect(writes).toEqual([]);
});

test('destroy names its cluster, and removes only that cluster’s volumes and records', async () => {
  const volumes = volumesOf(
    { cluster: 'a-b' },
    { cluster: 'consul' },
    { environment: 'prod-a', cluster: 'b' },
  );
  const { session, store, writes } = named('a-b', { ...neighbours, ...volumes });
  for (const cluster of ['a-b', 'a-b-2']) store.objects.set(`moult/prod/${cluster}/service`, 'consul\n');
  const questions: string[] = [];
  const confirm = (question: string) => Promise.resolve(questions.push(question) > 0);
  await destroy(session, { deleteData: true, confirm });
  expect(questions).toEqual(['Destroy prod/a-b?']);
  expect(writes).toEqual([{ name: 'DeleteVolume', input: { VolumeId: 'vol-0' } }]);
  const kept = [...store.objects.keys()].filter((key) => !key.includes('lease'));
  expect(kept).toEqual(['terraform/prod/consul', 'moult/prod/a-b-2/service']);
});

test('a throwaway environment keeps its key pair while another cluster uses it', async () => {
  const KeyPairs = [{ KeyName: 'key', Tags: [{ Key: 'moult:environment', Value: 'prod' }] }];
  const lifetime = { kind: 'throwaway', expires: '2999-01-01T00:00:00Z' } as const;
  const deletesKey = async (...others: readonly Record<string, string>[]): Promise<boolean> => {
    const answers = { ...volumesOf(orders, ...others), DescribeKeyPairsCommand: { KeyPairs } };
    const { session, writes } = named('orders', answers);
    await destroy({ ...session, lifetime }, { deleteData: true, confirm: () => Promise.resolve(true) });
    return writes.some(({ name }) => name === 'DeleteKeyPair');
  };
  expect([await deletesKey(), await deletesKey({ cluster: 'consul' })]).toEqual([true, false]);
});

// @module-tag programs
import { expect, test } from 'vitest';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { clusterTags, recordedSession, stateKey } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { applyStack, planStack } from '../../provisioned/rollout/apply-stack.js';
import { destroy, admitStep } from '../../testing/run-commands.js';

const keepData = { deleteData: false, confirm: () => Promise.resolve(true) };

/** An account with a launch template, a snapshot, and a data volume that is tagged with `block`. */
function accountWithData(block: string) {
  const Tags = clusterTags({ node: 'consul-1', initialised: 'yes', block });
  return recordedSession({
    DescribeVolumesCommand: { Volumes: [{ VolumeId: 'vol-0a', Tags }] },
    DescribeSnapshotsCommand: { Snapshots: [{ SnapshotId: 'snap-1', Tags }] },
    DescribeLaunchTemplatesCommand: { LaunchTemplates: [{ LaunchTemplateId: 'lt-0a', Tags: clusterTags() }] },
  });
}

const blockTag = {
  name: 'CreateTags',
  input: { Resources: ['vol-0a'], Tags: [{ Key: 'moult:block', Value: description.cidr }] },
};

test('a new cluster reuses kept volumes in their address block', async () => {
  const { session, store, writes } = accountWithData('192.168.0.0/16');
  store.objects.delete(stateKey);
  // A fake state lock stops the command once the configuration is written, because the fake Terraform cannot create a state.
  const terraform = fakeTerraform(session, { lockId: 'lock-1' });
  await expect(applyStack(admitStep(terraform.session))).rejects.toMatchObject({ exitCode: 3 });
  expect(terraform.specs).toMatchObject([{ cidr: '192.168.0.0/16', adopt: { 'consul-1': 'vol-0a' } }]);
  expect(writes.map(({ name }) => name)).toEqual(['DeleteLaunchTemplate', 'CreateTags']);
});

test.each([
  ['applyStack', applyStack],
  ['planStack', planStack],
])('Terraform is not started if its state was lost while instances run: %s', async (_, command) => {
  const Tags = clusterTags();
  const account = recordedSession({
    DescribeVpcsCommand: { Vpcs: [{ VpcId: 'vpc-0a', CidrBlock: description.cidr, Tags }] },
    DescribeInstancesCommand: { Reservations: [{ Instances: instances.map((one) => ({ ...one, Tags })) }] },
  });
  account.store.objects.delete(stateKey);
  const { session, commands } = fakeTerraform(account.session);
  await expect(command(admitStep(session))).rejects.toMatchObject({ exitCode: 4 });
  expect([commands(), account.writes]).toEqual([[], []]);
});

test('applying a stack corrects the block tag of a data volume', async () => {
  const { session, writes } = accountWithData('10.9.0.0/16');
  await applyStack(admitStep(fakeTerraform(session).session));
  expect(writes).toEqual([blockTag]);
});

test('destroy corrects the block tag of a volume that it keeps', async () => {
  const { session, writes } = accountWithData('10.9.0.0/16');
  await destroy(fakeTerraform(session).session, keepData);
  expect(writes).toContainEqual(blockTag);
});

test('destroy keeps volumes and snapshots by default', async () => {
  const { session, writes } = accountWithData(description.cidr);
  await destroy(fakeTerraform(session).session, keepData);
  expect(writes.map(({ name }) => name)).toEqual(['DeleteLaunchTemplate']);
});

test('destroy deletes volumes, snapshots and the Terraform state on request', async () => {
  const { session, store, writes } = accountWithData(description.cidr);
  await destroy(fakeTerraform(session).session, { ...keepData, deleteData: true });
  expect(writes).toContainEqual({ name: 'DeleteVolume', input: { VolumeId: 'vol-0a' } });
  expect(writes).toContainEqual({ name: 'DeleteSnapshot', input: { SnapshotId: 'snap-1' } });
  expect(store.objects.has(stateKey)).toBe(false);
});

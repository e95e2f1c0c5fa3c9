// @module-tag programs
import { ownerOf } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { planCluster } from '../../rollout/plan.js';
import { readProvisioned } from './provisioned-cluster.js';
import { recordsLocation } from '../session/cluster-session.js';
import { noteOwner } from '../stack/terraform-owner.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { clusterTags, recordedSession, stateKey } from '../../testing/recorded-session.js';
import { instances } from '../../testing/test-session.js';
import { applyStack } from './apply-stack.js';
import { destroy, admitStep } from '../../testing/run-commands.js';

const changes = [{ type: 'aws_ebs_volume', action: 'replace' }] as const;

test('a plan that replaces a data volume of an existing cluster is not applied', async () => {
  const { session, commands } = fakeTerraform(recordedSession().session, { changes });
  await expect(applyStack(admitStep(session))).rejects.toMatchObject({ exitCode: 4 });
  expect(commands()).toEqual(['init', 'plan']);
});

test('a plan that replaces a data volume kept from a destroyed cluster is not applied', async () => {
  const Tags = clusterTags({ node: 'consul-1', initialised: 'yes', block: '10.7.0.0/16' });
  const account = recordedSession({ DescribeVolumesCommand: { Volumes: [{ VolumeId: 'vol-1', Tags }] } });
  account.store.objects.delete(stateKey);
  const { session, commands } = fakeTerraform(account.session, { changes });
  await expect(applyStack(admitStep(session))).rejects.toMatchObject({ exitCode: 4 });
  expect(commands()).toEqual(['init', 'plan']);
});

test('a plan that only replaces a route is applied', async () => {
  const { session, commands } = fakeTerraform(recordedSession().session, {
    changes: [{ type: 'aws_route', action: 'replace' }],
  });
  await applyStack(admitStep(session));
  expect(commands()).toEqual(['init', 'plan', 'apply']);
});

test('the plan command refuses changes that an upgrade would refuse', async () => {
  const account = recordedSession({ DescribeInstancesCommand: { Reservations: [{ Instances: instances }] } });
  const { session, commands } = fakeTerraform(account.session, { changes });
  // Uses an operator address to which SSH is closed, so that the command does not query the members.
  const config = { ...session.config, operatorCidr: '10.7.0.9/32' };
  await expect(readProvisioned({ ...session, config }).then(planCluster)).rejects.toMatchObject({
    exitCode: 4,
  });
  expect(commands()).toEqual(['init', 'plan']);
});

/** A cluster whose previous runner has lost its lease, but left a Terraform process running. */
async function withRunningTerraform() {
  const LaunchTemplates = [{ LaunchTemplateId: 'lt-0a', Tags: clusterTags() }];
  const { session, writes } = recordedSession({ DescribeLaunchTemplatesCommand: { LaunchTemplates } });
  const owner = { holder: 'grace', processes: [ownerOf(process.ppid)], lock: null };
  await noteOwner(session.clients.s3, recordsLocation(session), owner);
  return { ...fakeTerraform(session), writes };
}

test('no stack is applied while the Terraform process of another run is alive', async () => {
  const { session, commands, writes } = await withRunningTerraform();
  await expect(applyStack(admitStep(session))).rejects.toMatchObject({ exitCode: 3 });
  expect([commands(), writes]).toEqual([[], []]);
});

test('nothing is destroyed while the Terraform process of another run is alive', async () => {
  const { session, commands, writes } = await withRunningTerraform();
  const request = { deleteData: false, confirm: () => Promise.resolve(true) };
  await expect(destroy(session, request)).rejects.toMatchObject({ exitCode: 3 });
  expect([commands(), writes]).toEqual([[], []]);
});

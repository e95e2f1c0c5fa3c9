import { ClusterSecrets, listResources } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { expectReason, Laboratory, scripts } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';

const { v1, v2 } = scripts.etcd;

const valuesOf = (cluster: string): ReadonlyMap<string, string> => new Map([[`owner/${cluster}`, cluster]]);

/** The members of `cluster` that lack the test value that was written to the cluster named `owner`. */
async function missing(lab: Laboratory, cluster: string, owner: string): Promise<readonly string[]> {
  await using opened = await lab.openForObservation('dev', cluster);
  return await clusterValues(etcd, opened.reach).missing(valuesOf(owner));
}

/** The EC2 resources, SSM folders and S3 objects of a cluster, except its lease. */
async function inventory(lab: Laboratory, cluster: string): Promise<readonly string[]> {
  const resources = await listResources(lab.clients.ec2Reads, 'dev');
  const folders = await ClusterSecrets.clustersOf(lab.clients.ssm, 'dev');
  const names = [...folders, ...(await lab.objectNames())];
  return [
    ...resources.filter((one) => one.cluster === cluster).map(({ id }) => id),
    ...names.filter((name) => name.includes(cluster) && !/lease|snapshot-key/.test(name)),
  ].sort();
}

test('upgrading and destroying one of two etcd clusters in an environment leaves the other unchanged', async () => {
  await using lab = await Laboratory.open(etcd, 2);
  const run = async (...args: [string, ...string[]]): Promise<void> => {
    const { code, said } = await lab.type(args);
    expect(code, said).toBe(0);
  };
  for (const cluster of ['orders', 'billing']) {
    await run(v1, 'create', '--cluster', cluster);
    await using opened = await lab.openForObservation('dev', cluster);
    await clusterValues(etcd, opened.reach).write(valuesOf(cluster));
  }
  const billing = await inventory(lab, 'billing');
  expect(billing).toContain('moult/dev/billing/service');
  expectReason(
    await lab.type([scripts.consul.v1, 'destroy', '--cluster', 'billing', '--yes']),
    'other-service',
  );
  expectReason(await lab.type([v1, 'create', '--cluster', 'consul']), 'other-service');

  // A backup would outlive the cluster, whose inventory must be empty afterwards.
  await run(v2, 'upgrade', '--cluster', 'orders', '--no-backup');
  expect(await missing(lab, 'orders', 'orders')).toEqual([]);
  expect(await missing(lab, 'orders', 'billing')).toHaveLength(3);

  await run(v2, 'destroy', '--cluster', 'orders', '--delete-data', '--yes');
  expect(await inventory(lab, 'orders')).toEqual([]);
  expect(await inventory(lab, 'billing')).toEqual(billing);
  expect(await missing(lab, 'billing', 'billing')).toEqual([]);
  expect(await missing(lab, 'billing', 'orders')).toHaveLength(3);
  await run(v1, 'plan', '--cluster', 'billing');
}, 900_000);

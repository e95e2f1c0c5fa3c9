import { ClusterSecrets } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { expectReason, Laboratory, phrases, scripts } from '@moult/laboratory';
import { clusterValues, type ObservedCluster } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v1, v2 } = scripts.etcd;

const values: ReadonlyMap<string, string> = new Map(
  Array.from({ length: 50 }, (_, at) => [`kept/${String(at)}`, `value ${String(at)}`]),
);

let lab: Laboratory;
let termBefore: number;

beforeAll(async () => {
  lab = await Laboratory.open(etcd, Math.floor(Math.random() * 1_000));
}, 300_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Queries each member for its status. */
async function said(
  opened: ObservedCluster,
): Promise<readonly { server: string; cluster: string; term: number }[]> {
  return Promise.all(
    opened.reach.nodes.map(async (node) => {
      const member = await connectToEtcd(opened.reach, node);
      const [{ server, cluster }, { term }] = await Promise.all([member.versions(), member.status()]);
      return { server, cluster, term };
    }),
  );
}

test('create starts an etcd 3.4 cluster, with certificates that only it and the operator have', async () => {
  const end = await lab.type([v1, 'create']);
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code).toBe(0);
  await using opened = await lab.openForObservation();
  await clusterValues(etcd, opened.reach).write(values);
  const seen = await said(opened);
  expect(seen.map(({ server, cluster }) => [server, cluster])).toEqual(
    Array.from({ length: 3 }, () => ['3.4.23', '3.4.0']),
  );
  termBefore = seen[0]?.term ?? 0;
}, 300_000);

test('after a kill during the upgrade, members run both versions and the cluster version is the old one', async () => {
  expect((await lab.type([v2, 'upgrade'], { killedAt: /retire-old .*✓/ })).code).toBeNull();
  await using opened = await lab.openForObservation();
  const seen = await said(opened);
  expect(seen.map(({ server }) => server).sort()).toEqual(['3.4.23', '3.4.23', '3.5.16']);
  expect(new Set(seen.map(({ cluster }) => cluster))).toEqual(new Set(['3.4.0']));
}, 300_000);

test('the same command resumes: all run 3.5.16, the cluster version rises, with one handover and no lost value', async () => {
  const end = await lab.type([v2, 'upgrade']);
  expect(end.code, end.said).toBe(0);
  await lab.expectConverged();
  await using opened = await lab.openForObservation();
  const seen = await said(opened);
  expect(seen).toEqual(
    Array.from({ length: 3 }, () => ({ server: '3.5.16', cluster: '3.5.0', term: termBefore + 1 })),
  );
  expect(await clusterValues(etcd, opened.reach).missing(values)).toEqual([]);
  // Negative control: a key that was never written is missing on every member.
  expect(await clusterValues(etcd, opened.reach).missing(new Map([['kept/no', 'x']]))).toHaveLength(3);
}, 420_000);

test('the upgrade has stored one backup, of 3.4, and its resumption none', async () => {
  const end = await lab.type([v2, 'backup', 'list', '--json']);
  expect(end.code, end.said).toBe(0);
  const listed = JSON.parse(end.data) as readonly { readonly copy?: true }[];
  expect(listed.filter(({ copy }) => copy !== true)).toMatchObject([{ serviceVersion: '3.4.23' }]);
}, 180_000);

test('a rollback is refused once all members run the new version, with the reason and nothing replaced', async () => {
  const before = await lab.census();
  const end = await lab.type([v2, 'rollback']);
  expectReason(end, 'no-way-back');
  expect(end.said).toMatch(/3\.5\.16 .*3\.4\.23/);
  expect(end.code).toBe(4);
  expect(await lab.census()).toEqual(before);
  await using opened = await lab.openForObservation();
  expect((await said(opened)).map(({ server }) => server)).toEqual(['3.5.16', '3.5.16', '3.5.16']);
}, 180_000);

test('no private key is in the state, and destroy with its data leaves no instance or secret', async () => {
  const secrets = new ClusterSecrets(lab.clients.ssm, { environment: 'dev', cluster: 'etcd' });
  const [key = ''] = [...(await secrets.read(['operator'])).values()];
  expect(key).toContain('PRIVATE KEY');
  const state = await lab.object('terraform/dev/etcd');
  expect(state).toContain('etcd-1');
  expect(state).not.toContain(key.split('\n')[1]);
  expect((await lab.type([v2, 'destroy', '--yes', '--delete-data'])).code).toBe(0);
  // EC2 reads are eventually consistent.
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
  expect(await secrets.list()).toEqual([]);
}, 180_000);

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { adoptedAccount } from '../testing/adopted-account.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { MemoryScalingGroup } from '../testing/memory-scaling-group.js';
import { resumeGroups } from './suspended-groups.js';
import { withSavedRoute } from './cluster/saved-route.js';
import { type AdoptedCluster, listAdopted, readAdopted } from './cluster/record.js';

// These tests read state files from earlier Moult versions, which users still have in their buckets. The record has the fields of the first
// version; the list of suspended Auto Scaling groups was written by a command on a local cloud.
const prefix = 'moult/_adopted/kv/';

function stored(): MemoryObjects {
  const store = new MemoryObjects();
  for (const name of ['cluster.json', 'held-groups.json', 'route.json'])
    store.objects.set(
      `${prefix}${name}`,
      readFileSync(join(import.meta.dirname, '../../testdata/adopted', name), 'utf8'),
    );
  return store;
}

test('the record of an earlier adoption is read', async () => {
  const { s3 } = adoptedAccount(stored()).clients;
  expect(await listAdopted(s3, 'state')).toEqual(['kv']);
  const record = await readAdopted(s3, 'state', 'kv');
  expect(record).toMatchObject({
    version: 1,
    service: 'etcd',
    unit: 'etcd',
    login: { user: 'admin', keyPair: 'team', reachedAt: 'private' },
    terraform: 'ignores-ami',
  });
  expect(record?.nodes.map(({ name, api }) => [name, api.port])).toEqual([
    ['etcd-a', 2379],
    ['etcd-b', 2379],
    ['etcd-c', 2379],
  ]);
});

test('a saved route of version 1 is read', async () => {
  expect((await withSavedRoute(adoptedAccount(stored()), 'kv')).via).toBe('admin@bastion.example.com:2222');
});

const released = join(import.meta.dirname, '../../../../tools/testdata/released');

/** Skips the released commit b7c8857, which had no `adopt` command. */
const commits = readdirSync(released).filter((commit) => commit !== 'b7c8857');

test.each(commits)('the record that `adopt` of %s wrote is read without losing a field', async (commit) => {
  const text = readFileSync(join(released, commit, 'adopted-state-bucket.json'), 'utf8');
  const store = new MemoryObjects();
  for (const [key, body] of Object.entries(JSON.parse(text) as Record<string, string>))
    store.objects.set(key, body);
  const { s3 } = adoptedAccount(store).clients;
  expect(await listAdopted(s3, 'state')).toEqual(['kv']);
  expect(await readAdopted(s3, 'state', 'kv')).toMatchObject(
    JSON.parse(store.objects.get(`${prefix}cluster.json`) ?? '') as object,
  );
});

test('Auto Scaling processes that a killed command suspended are resumed', async () => {
  const store = stored();
  const group = new MemoryScalingGroup('kv-1', []);
  for (const process of ['AZRebalance', 'HealthCheck', 'InstanceRefresh', 'ReplaceUnhealthy', 'Terminate'])
    group.suspended.add(process);
  const cluster = { name: 'kv', nodes: [{ group: 'kv-1' }] } as unknown as AdoptedCluster;
  await resumeGroups({ ...adoptedAccount(store), cloud: group.cloud }, cluster);
  expect([...group.suspended]).toEqual(['AZRebalance']);
  expect([...store.objects.keys()]).toEqual([`${prefix}cluster.json`, `${prefix}route.json`]);
});

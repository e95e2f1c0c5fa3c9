import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { S3Journal, S3Lease, S3Pins } from '@moult/aws';
import {
  ClusterSecrets,
  listClusterInstances,
  closeClients,
  findImage,
  listKeptSnapshots,
  listRuns,
  listResources,
  S3CurrentRun,
} from '@moult/aws/internal';
import { readStackDescription } from '@moult/operator/internal';
import { nothingYet, type Progress, replay } from '@moult/rolling-upgrade/internal';
import { afterAll, describe, expect, test } from 'vitest';
import { adoptingCommits, definingCommits, releasedCommits } from './baseline.js';
import type { FixturePrefix } from './record-cloud.js';
import { storedClients, storedObjects } from './stored.js';

const bucket = 'state';
const prefixes = {
  '': 'moult/dev/consul/',
  'adopted-': 'moult/_adopted/kv/',
  'defined-': 'moult/dev/etcd/',
} as const;

/** Opens the stored records of a cluster whose upgrade was killed while its first node was down. */
function openRecords(commit: string, kind: FixturePrefix) {
  const clients = storedClients(commit, kind);
  afterAll(() => closeClients(clients));
  const prefix = prefixes[kind];
  const journalOf = (run: string) =>
    new S3Journal(clients.s3, { bucket, prefix: `${prefix}journal/${run}/` });
  const currentRun = async () => (await new S3CurrentRun(clients.s3, { bucket, prefix }).read()).record;
  const progress = async (): Promise<Progress> =>
    replay(nothingYet, await journalOf((await currentRun())?.run ?? '').read(0));
  /** The stored JSON of the objects whose key starts with this path, in the order of their keys. */
  const stored = (path: string): readonly object[] =>
    Object.entries(storedObjects(commit, kind))
      .filter(([key]) => key.startsWith(prefix + path))
      .map(([, text]) => JSON.parse(text) as object);
  return { clients, prefix, journalOf, currentRun, progress, stored };
}

describe.each([
  ...releasedCommits.map((commit) => [commit, 'a release', ''] as const),
  ...adoptingCommits.map((commit) => [commit, 'an adopted cluster', 'adopted-'] as const),
  ...definingCommits.map((commit) => [commit, 'a defined cluster', 'defined-'] as const),
])('the state bucket that %s wrote for %s', (commit, _, kind) => {
  const { clients, prefix, journalOf, currentRun, progress, stored } = openRecords(commit, kind);

  test('the pointer and every journal entry are read without losing a field', async () => {
    const record = await currentRun();
    expect([record]).toMatchObject(stored('current.json'));
    const runs = await listRuns(clients.s3, { bucket, prefix: `${prefix}journal/` });
    expect(runs).toContain(record?.run);
    for (const run of runs) expect(await journalOf(run).read(0)).toMatchObject(stored(`journal/${run}/`));
  });

  test('the journal shows the interrupted upgrade with its first node out', async () => {
    expect(await currentRun()).toMatchObject({ intent: 'upgrade' });
    const { plan, phase, runner, subjects } = await progress();
    expect(phase).toEqual({ kind: 'running' });
    expect(plan?.nodes).toHaveLength(3);
    expect(runner?.epoch).toBeGreaterThan(0);
    const canary = subjects[plan?.moves[0]?.node ?? ''];
    expect(canary?.stage).toBe('out');
    expect(canary?.steps[kind === 'adopted-' ? 'replace-root' : 'attach-volume']).toMatchObject({
      kind: 'passed',
    });
  });

  test('the lease names its holder', async () => {
    const lease = new S3Lease(clients.s3, { bucket, prefix, name: 'lease.json' }, () => 0);
    expect(await lease.acquire('another runner', 10_000)).toMatchObject({
      kind: 'taken',
      by: expect.stringMatching(/^operator@laptop-/) as string,
    });
  });
});

describe.each(releasedCommits)('the cluster of a release that %s created', (commit) => {
  const { clients, prefix, currentRun, progress } = openRecords(commit, '');
  const whose = { environment: 'dev', cluster: 'consul' };
  const nodes = ['consul-1', 'consul-2', 'consul-3'];

  test('the run names its release, nodes and image', async () => {
    expect(await currentRun()).toMatchObject({ release: 'infra-v2' });
    const { plan } = await progress();
    expect(plan?.nodes.map(({ name }) => name)).toEqual(nodes);
    expect(plan?.image).toMatchObject({ name: 'consul', version: 'v2' });
  });

  test('host keys of every machine are still pinned', async () => {
    const pins = new S3Pins(clients.s3, { bucket, prefix: `${prefix}pins/` });
    const machines = await listClusterInstances(clients.ec2Reads, whose);
    const keys = await Promise.all(machines.map(({ id }) => pins.keysOf(id)));
    expect(keys.filter((one) => one?.some(({ type }) => type === 'ssh-ed25519') !== true)).toEqual([]);
  });

  test('Terraform’s state describes the cluster', async () => {
    const description = await readStackDescription(clients.s3, { bucket, ...whose });
    const { outputs } = JSON.parse(storedObjects(commit)['terraform/dev/consul'] ?? '') as {
      outputs: { cluster: { value: object } };
    };
    expect(description).toMatchObject(outputs.cluster.value);
    expect(description).toMatchObject({ ...whose, release: 'infra-v2', region: 'us-east-1' });
    expect(description.nodes.map(({ name }) => name)).toEqual(nodes);
    expect(description.choices).toMatchObject({ strategy: 'swap', imageFrom: 'name' });
  });

  test('tags identify the instances, volumes, snapshots and images', async () => {
    const { ec2Reads } = clients;
    const canary = (await progress()).plan?.moves[0]?.node;
    const machines = await listClusterInstances(ec2Reads, whose);
    expect(machines.map(({ node }) => node).sort()).toEqual([canary, ...nodes].sort());
    const volumes = (await listResources(ec2Reads, 'dev')).filter(
      ({ kind, node }) => kind === 'volume' && node,
    );
    expect(volumes.map(({ node, initialised }) => [node, initialised]).sort()).toEqual(
      nodes.map((node) => [node, true]),
    );
    expect(await listKeptSnapshots(ec2Reads, whose)).toMatchObject([{ environment: 'dev', node: canary }]);
    expect(await findImage(ec2Reads, { name: 'consul', version: 'v2' })).toMatchObject({
      kind: 'found',
      image: { name: 'consul', version: 'v2', status: 'tested' },
    });
  });

  test('secrets are found by their names', async () => {
    const secrets = new ClusterSecrets(clients.ssm, whose);
    expect(await secrets.list()).toEqual(['gossip-key']);
    const key = (await secrets.read(['gossip-key'])).get('gossip-key') ?? '';
    expect(Buffer.from(key, 'base64')).toHaveLength(32);
  });
});

describe.each(adoptingCommits)('the cluster that %s adopted', (commit) => {
  const { clients, prefix, progress } = openRecords(commit, 'adopted-');

  test('host keys are pinned by the root volume of every instance', async () => {
    const pins = new S3Pins(clients.s3, { bucket, prefix: `${prefix}pins/` });
    const { Reservations = [] } = await clients.ec2Reads.send(new DescribeInstancesCommand({}));
    const roots = Reservations.flatMap(({ Instances = [] }) => Instances).map(
      ({ BlockDeviceMappings = [], RootDeviceName }) =>
        BlockDeviceMappings.find(({ DeviceName }) => DeviceName === RootDeviceName)?.Ebs?.VolumeId ?? '',
    );
    const keys = await Promise.all(roots.map((volume) => pins.keysOf(volume)));
    // These commits were killed before their first login on one instance's new root volume, and keys are pinned only after a login.
    const unpinned = { eb48edb5: 1, '5c8f9523': 0 }[commit];
    const pinned = [0, 1, 2].map((index) => (index === unpinned ? undefined : true));
    expect(keys.map((one) => one?.some(({ type }) => type === 'ssh-ed25519'))).toEqual(pinned);
  });

  test('tags identify the snapshots that a rollback needs', async () => {
    const canary = (await progress()).plan?.moves[0]?.node;
    const snapshots = await listKeptSnapshots(clients.ec2Reads, { environment: '_adopted', cluster: 'kv' });
    expect(snapshots.map(({ node }) => node)).toEqual([canary, canary]);
  });
});

import { expect, test } from 'vitest';
import { fakeNodes } from '../../testing/fake-nodes.js';
import { clusterTags, recordedSession } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { finishPartialRepair } from './finish-creation.js';
import { openRun } from './open-run.js';
import type { ProvisionedCluster } from './provisioned-cluster.js';
import { recordsOf } from '../session/cluster-session.js';
import { confirmEmptyVolumes } from '../../commands/resume/confirm-empty-volumes.js';
import { admitStep } from '../../testing/run-commands.js';

interface Tagging {
  readonly Resources: readonly string[];
  readonly Tags: { Key: string; Value: string }[];
}

/** A session whose volume `vol-0a` is unmarked, `vol-0b` has held data, and `vol-0c` comes from a snapshot. */
function withVolumes() {
  const volumes = [
    { VolumeId: 'vol-0a', Tags: [] as Tagging['Tags'] },
    { VolumeId: 'vol-0b', Tags: clusterTags({ initialised: 'yes' }) },
    { VolumeId: 'vol-0c', Tags: [], SnapshotId: 'snap-1' },
  ].map((one) => ({ ...one, AvailabilityZone: 'us-east-1a' }));
  return recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances: [{ ...instances[0], Tags: clusterTags() }] }] },
    DescribeVolumesCommand: ({ Filters: [filter] }: { Filters: { Values: string[] }[] }) => ({
      Volumes: volumes.filter(({ VolumeId }) => filter?.Values.includes(VolumeId)),
    }),
    CreateTagsCommand: ({ Resources, Tags }: Tagging) => {
      for (const volume of volumes) if (Resources.includes(volume.VolumeId)) volume.Tags = Tags;
      return {};
    },
  });
}

function clusterThatIs(kind: string, { hints }: ReturnType<typeof withVolumes>['session']) {
  const nodes = description.nodes.map(({ volumeId }) => ({ volume: volumeId }));
  const cluster = {
    situation: { kind, releases: [], record: { release: 'infra-v1', intent: 'create' } },
    context: { release: 'infra-v1', environment: 'prod', hints },
    last: { pointer: { record: null }, progress: { plan: { nodes }, phase: { kind } } },
    records: recordsOf(recordedSession().session),
    runner: {},
  };
  const scope = { records: cluster.records, hints, request: { command: 'resume', release: 'infra-v1' } };
  return { ...cluster, forCommand: () => ({ ...cluster, scope }) } as unknown as ProvisionedCluster;
}

test('a run never lets an instance format an unmarked volume', async () => {
  const { session, writes } = withVolumes();
  const exec = () =>
    Promise.resolve({
      ended: { kind: 'exited', code: 0 },
      stdout: '{"kind":"done","because":"no-file-system"}',
    });
  const sshPools = { to: () => ({ open: () => Promise.resolve({ target: {}, exec }) }) } as never;
  await using opened = await openRun(
    { ...session, sshPools },
    { description, rules: {} as never, run: 'run' },
  );
  const mount = {
    kind: 'mount-volume',
    instance: 'i-1',
    volume: 'vol-0a',
    node: 'consul-1',
    cluster: 'consul',
    format: 'if-blank',
  } as const;
  expect(await opened.ports.guests.mount(mount, { token: '', notAfter: Infinity })).toMatchObject({
    kind: 'refused',
  });
  expect(writes.map(({ name }) => name)).toEqual(['DeleteTags']);
});

test('a confirmation marks the named volume, in any letter case', async () => {
  const { session, writes } = withVolumes();
  await confirmEmptyVolumes(session, clusterThatIs('halted', session), ['VOL-0A,vol-0a']);
  const Tags = [{ Key: 'moult:format', Value: expect.stringMatching(/^empty-\d+$/) as string }];
  expect(writes).toEqual([{ name: 'CreateTags', input: { Resources: ['vol-0a'], Tags } }]);
});

test.each([
  ['vol-0b', 'halted', 'volume-has-data'],
  ['vol-0c', 'halted', 'volume-has-data'],
  ['vol-0d', 'halted', 'invalid-input'],
  ['vol-0a', 'created', 'no-run'],
])('a confirmation marks nothing if it also names %s of a %s cluster', async (volume, kind, reason) => {
  const { session, writes } = withVolumes();
  await expect(
    confirmEmptyVolumes(session, clusterThatIs(kind, session), ['vol-0a', volume]),
  ).rejects.toMatchObject({ reasons: [reason] });
  expect(writes).toEqual([]);
});

test('the volumes of repaired nodes are tagged as holding data, even if the run skipped their mount', async () => {
  const { session, writes } = fakeNodes({});
  await finishPartialRepair(admitStep(session), description, ['consul-2']);
  expect(writes.at(-1)?.input).toEqual({
    Resources: ['vol-0b'],
    Tags: [
      { Key: 'moult:initialised', Value: 'yes' },
      { Key: 'moult:format', Value: 'done' },
    ],
  });
});

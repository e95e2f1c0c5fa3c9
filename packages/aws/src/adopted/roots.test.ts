import { expect, test } from 'vitest';
import { instanceAnswer, volumeAnswer } from '../testing/answers.js';
import { scriptedParts, testCall } from '../testing/parts.js';
import { Ec2Roots } from './roots.js';
import type { AdoptedSite } from './site.js';

const site: AdoptedSite = {
  name: 'kv',
  unit: 'etcd',
  nodes: [
    {
      name: 'kv-1',
      instance: 'i-1',
      zone: 'us-east-1a',
      address: '10.0.0.40',
      volume: 'vol-data',
      data: '/data/etcd',
      mount: { at: '/data', uuid: 'u', type: 'ext4', options: 'defaults' },
    },
  ],
};

type Script = Parameters<typeof scriptedParts>[0];

function rootsWith(script: Script, now?: () => number) {
  const { parts, calls, changes } = scriptedParts(script, now);
  return { roots: new Ec2Roots({ ...parts, site }, { keepSnapshotsMs: 1_000 }), calls, changes };
}

const free = volumeAnswer({ tags: { Name: 'kv-1-root', 'aws:dlm:managed': 'true' } });
const snapshot = `<snapshotSet><item><snapshotId>snap-1</snapshotId><volumeId>vol-1</volumeId>
  <tagSet><item><key>moult:instance</key><value>i-1</value></item></tagSet></item></snapshotSet>`;

// Safety rule: `remove` checks that the volume is detached.
test('an attached root volume is not deleted', async () => {
  const { roots, changes } = rootsWith({ DescribeVolumes: [volumeAnswer({ state: 'attached' })] });
  expect(await roots.remove({ kind: 'remove-root', volume: 'vol-1' }, testCall)).toEqual({
    kind: 'refused',
    because: 'vol-1 is attached to i-1.',
  });
  expect(changes()).toEqual([]);
});

test('before an old root volume is deleted, its tags are copied to the new one', async () => {
  const { roots, calls, changes } = rootsWith({
    DescribeVolumes: [free, volumeAnswer({ state: 'attached', tags: {} })],
    DescribeSnapshots: [snapshot],
    DescribeInstances: [instanceAnswer()],
    CreateTags: ['<return>true</return>', '<return>true</return>'],
    DeleteVolume: ['<return>true</return>'],
  });
  expect(await roots.remove({ kind: 'remove-root', volume: 'vol-1' }, testCall)).toMatchObject({
    kind: 'done',
  });
  // The second CreateTags marks the old root volume as Moult's, because the IAM policy allows deleting only volumes with that tag.
  expect(changes()).toEqual(['CreateTags', 'CreateTags', 'DeleteVolume']);
  const tagged = Object.fromEntries(calls.find((one) => one.get('Action') === 'CreateTags') ?? []);
  expect(tagged).toMatchObject({
    'ResourceId.1': 'vol-root',
    'Tag.1.Key': 'Name',
    'Tag.1.Value': 'kv-1-root',
  });
  // AWS reserves the prefix `aws:`, and would reject the call.
  expect(tagged).not.toHaveProperty('Tag.2.Key');
});

const ours = { 'moult:environment': '_adopted', 'moult:cluster': 'kv' };

test('a denied deletion of a tagged volume is retried, because IAM sees new tags late', async () => {
  const denied = { code: 'UnauthorizedOperation', status: 403 } as const;
  const script = (tags: Readonly<Record<string, string>>): Script => ({
    DescribeVolumes: [volumeAnswer({ tags })],
    DescribeSnapshots: ['<snapshotSet/>'],
    CreateTags: ['<return>true</return>'],
    DeleteVolume: [denied],
  });
  const remove = (tags: Readonly<Record<string, string>>) =>
    rootsWith(script(tags)).roots.remove({ kind: 'remove-root', volume: 'vol-1' }, testCall);
  expect((await remove({})).kind).toBe('again');
  expect((await remove(ours)).kind).toBe('again');
});

test('deleting a root volume that no longer exists succeeds', async () => {
  const { roots, changes } = rootsWith({ DescribeVolumes: ['<volumeSet/>'] });
  expect(await roots.remove({ kind: 'remove-root', volume: 'vol-1' }, testCall)).toMatchObject({
    kind: 'done',
  });
  expect(changes()).toEqual([]);
});

// Safety rule: a rollback relies on `DeleteReplacedRootVolume: false` to keep the old root volume.
test('the replaced root volume is kept, and the token identifies a repeated call', async () => {
  const { roots, calls } = rootsWith({
    CreateReplaceRootVolumeTask: [
      '<replaceRootVolumeTask><replaceRootVolumeTaskId>replacevol-1</replaceRootVolumeTaskId></replaceRootVolumeTask>',
    ],
  });
  const by = { kind: 'image', image: 'ami-2' } as const;
  const effect = { kind: 'replace-root', instance: 'i-1', volume: 'vol-1', by } as const;
  expect(await roots.replace(effect, testCall)).toEqual({ kind: 'done', result: { task: 'replacevol-1' } });
  expect(Object.fromEntries(calls[0] ?? [])).toMatchObject({
    InstanceId: 'i-1',
    ImageId: 'ami-2',
    ClientToken: 'token-1',
    DeleteReplacedRootVolume: 'false',
  });
});

test('an instance without a root volume is refused with the commands that repair it', async () => {
  const refusal = { code: 'InvalidParameterValue', status: 400 } as const;
  const without = instanceAnswer().replace(/<blockDeviceMapping>[\s\S]*<\/blockDeviceMapping>/, '');
  const by = { kind: 'snapshot', snapshot: 'snap-1' } as const;
  const effect = { kind: 'replace-root', instance: 'i-1', by } as const;
  const says = async (instance: string): Promise<string> => {
    const script = { CreateReplaceRootVolumeTask: [refusal], DescribeInstances: [instance] };
    const outcome = await rootsWith(script).roots.replace(effect, testCall);
    return outcome.kind === 'refused' ? outcome.because : outcome.kind;
  };
  expect(await says(without)).toMatch(
    /aws ec2 attach-volume --instance-id i-1 --device \/dev\/\w+ --volume-id ID/,
  );
  expect(await says(instanceAnswer())).not.toContain('attach-volume');
});

test('nothing is replaced after the lease has expired', async () => {
  const { roots, changes } = rootsWith({ CreateReplaceRootVolumeTask: [''] }, () => testCall.notAfter);
  const by = { kind: 'snapshot', snapshot: 'snap-1' } as const;
  const outcome = await roots.replace({ kind: 'replace-root', instance: 'i-1', by }, testCall);
  expect(outcome.kind).toBe('again');
  expect(changes()).toEqual([]);
});

test('a task without a final outcome counts as in progress, and another run’s task is hidden', async () => {
  const task = (id: string, state: string): string =>
    `<item><replaceRootVolumeTaskId>${id}</replaceRootVolumeTaskId><instanceId>i-1</instanceId><taskState>${state}</taskState></item>`;
  const { roots } = rootsWith({
    DescribeInstances: [instanceAnswer()],
    DescribeReplaceRootVolumeTasks: [
      `<replaceRootVolumeTaskSet>${task('replacevol-1', 'failing-detached')}${task('replacevol-0', 'succeeded')}</replaceRootVolumeTaskSet>`,
    ],
  });
  const asked = { instances: ['i-1'], volumes: [], snapshots: [], tasks: ['replacevol-1'] };
  expect(await roots.look(asked)).toEqual({
    attached: [{ instance: 'i-1', volume: 'vol-root' }],
    volumes: [],
    snapshots: [],
    tasks: [{ id: 'replacevol-1', instance: 'i-1', state: 'in-progress' }],
  });
});

test('an old root volume is reattached by its id', async () => {
  const { roots, calls } = rootsWith({ CreateReplaceRootVolumeTask: ['<replaceRootVolumeTask/>'] });
  const by = { kind: 'volume', volume: 'vol-1' } as const;
  await roots.replace({ kind: 'replace-root', instance: 'i-1', volume: 'vol-2', by }, testCall);
  expect(Object.fromEntries(calls[0] ?? [])).toMatchObject({ InstanceId: 'i-1', VolumeId: 'vol-1' });
});

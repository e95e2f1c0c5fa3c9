import { expect, test } from 'vitest';
import { instanceAnswer, volumeAnswer } from '../testing/answers.js';
import { scriptedParts, testCall } from '../testing/parts.js';
import type { Scripted } from '../testing/scripted-ec2.js';
import { Ec2Attachments } from './attachments.js';

const settings = { keepSnapshotsMs: 86_400_000 };
const volume = { volume: 'vol-1', instance: 'i-1' };
const over = (script: Readonly<Record<string, readonly Scripted[]>>, now?: () => number) => {
  const scripted = scriptedParts(script, now);
  return { ...scripted, attachments: new Ec2Attachments(scripted.parts, settings) };
};

test('a volume is detached from the named instance and never by force', async () => {
  const { attachments, calls } = over({ DetachVolume: ['<status>detaching</status>'] });
  const outcome = await attachments.detach({ kind: 'detach-volume', ...volume }, testCall);
  expect(outcome).toMatchObject({ kind: 'done' });
  const sent = Object.fromEntries(calls[0] ?? []);
  expect(sent).toMatchObject({ VolumeId: 'vol-1', InstanceId: 'i-1' });
  expect(sent).not.toHaveProperty('Force');
});

test.each([
  ['available', volumeAnswer()],
  ['attached to another instance', volumeAnswer({ state: 'attached', instance: 'i-2' })],
  ['detaching', volumeAnswer({ state: 'busy' })],
])('detaching a volume that is %s is done', async (_where, seen) => {
  const { attachments } = over({ DetachVolume: [{ code: 'IncorrectState' }], DescribeVolumes: [seen] });
  expect(await attachments.detach({ kind: 'detach-volume', ...volume }, testCall)).toMatchObject({
    kind: 'done',
  });
});

test('a volume that is still attaching is detached later', async () => {
  const seen = volumeAnswer({ state: 'attaching' });
  const { attachments } = over({ DetachVolume: [{ code: 'IncorrectState' }], DescribeVolumes: [seen] });
  const outcome = await attachments.detach({ kind: 'detach-volume', ...volume }, testCall);
  expect(outcome).toMatchObject({ kind: 'again' });
});

test('a volume is attached under a device name that is free', async () => {
  const { attachments, calls } = over({
    DescribeVolumes: [volumeAnswer()],
    DescribeInstances: [instanceAnswer({ data: 'false' })],
    AttachVolume: ['<status>attaching</status>'],
  });
  expect(await attachments.attach({ kind: 'attach-volume', ...volume }, testCall)).toMatchObject({
    kind: 'done',
  });
  expect(calls.at(-1)?.get('Device')).toBe('/dev/sdg');
});

test('a volume that is attached already is not attached again', async () => {
  const { attachments, changes } = over({
    DescribeVolumes: [volumeAnswer({ state: 'attaching' })],
    DescribeInstances: [instanceAnswer()],
  });
  expect(await attachments.attach({ kind: 'attach-volume', ...volume }, testCall)).toMatchObject({
    kind: 'done',
  });
  expect(changes()).toEqual([]);
});

// Safety rule: a volume cannot be attached in another zone, and waiting would not help.
test('a volume of another zone is refused, without asking EC2', async () => {
  const { attachments, changes } = over({
    DescribeVolumes: [volumeAnswer({ zone: 'us-east-1b' })],
    DescribeInstances: [instanceAnswer()],
  });
  const outcome = await attachments.attach({ kind: 'attach-volume', ...volume }, testCall);
  expect(outcome).toMatchObject({ kind: 'refused' });
  expect(changes()).toEqual([]);
});

test('a volume that is still described as detaching is attached as soon as EC2 accepts the call', async () => {
  const { attachments, changes } = over({
    DescribeVolumes: [volumeAnswer({ state: 'detaching', instance: 'i-2' })],
    DescribeInstances: [instanceAnswer()],
    AttachVolume: [{ code: 'VolumeInUse' }, '<status>attaching</status>'],
  });
  const attach = (): Promise<unknown> => attachments.attach({ kind: 'attach-volume', ...volume }, testCall);
  expect(await attach()).toMatchObject({ kind: 'again' });
  expect(await attach()).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual(['AttachVolume', 'AttachVolume']);
});

// Safety rule: EC2 itself would allow a second attachment of a Multi-Attach volume, so Moult must prevent it.
test('a Multi-Attach volume is not attached while another instance has it', async () => {
  const { attachments, changes } = over({
    DescribeVolumes: [volumeAnswer({ state: 'busy', instance: 'i-2', multiAttach: true })],
    DescribeInstances: [instanceAnswer()],
  });
  expect(await attachments.attach({ kind: 'attach-volume', ...volume }, testCall)).toEqual({
    kind: 'again',
    because: 'vol-1 is still detaching (i-2).',
  });
  expect(changes()).toEqual([]);
});

test.each(['VolumeInUse', 'IncorrectState'])(
  'after %s on attach, the volume is described: done if attached here, otherwise retried',
  async (code) => {
    const attach = (second: string) =>
      over({
        DescribeVolumes: [volumeAnswer(), second],
        DescribeInstances: [instanceAnswer()],
        AttachVolume: [{ code }],
      }).attachments.attach({ kind: 'attach-volume', ...volume }, testCall);
    expect(await attach(volumeAnswer({ state: 'attached' }))).toMatchObject({ kind: 'done' });
    expect(await attach(volumeAnswer())).toMatchObject({ kind: 'again' });
  },
);

const address = { kind: 'move-address', address: '10.0.0.16', instance: 'i-1' } as const;

test('an address is reassigned to the primary interface', async () => {
  const { attachments, calls } = over({
    DescribeInstances: [instanceAnswer()],
    AssignPrivateIpAddresses: [''],
  });
  expect(await attachments.moveAddress(address, testCall)).toMatchObject({ kind: 'done' });
  expect(Object.fromEntries(calls[1] ?? [])).toMatchObject({
    NetworkInterfaceId: 'eni-1',
    'PrivateIpAddress.1': '10.0.0.16',
    AllowReassignment: 'true',
  });
});

test('an address that is there already is not moved', async () => {
  const seen = instanceAnswer({ addresses: ['10.0.0.40', '10.0.0.16'] });
  const { attachments, changes } = over({ DescribeInstances: [seen] });
  expect(await attachments.moveAddress(address, testCall)).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual([]);
});

// Safety rule: Moult must move only the cluster's own addresses, because EC2's AllowReassignment takes an address from any interface.
test('an address that is not one of the cluster’s own is not taken', async () => {
  const { attachments, calls } = over({ DescribeInstances: [instanceAnswer()] });
  const outcome = await attachments.moveAddress({ ...address, address: '10.0.0.99' }, testCall);
  expect(outcome).toMatchObject({ kind: 'refused' });
  expect(calls).toHaveLength(0);
});

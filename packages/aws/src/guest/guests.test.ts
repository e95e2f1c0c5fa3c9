import { expect, test } from 'vitest';
import { instanceAnswer, volumeAnswer } from '../testing/answers.js';
import { fakeSshPool, type GuestScripted } from '../testing/fake-ssh-pool.js';
import { scriptedParts, testCall } from '../testing/parts.js';
import type { Scripted } from '../testing/scripted-ec2.js';
import { SshFailed } from '../ssh/ssh-failed.js';
import { SshGuests } from './guests.js';
import { withdrawInitialise } from './initialise-tag.js';

const owner = { 'moult:environment': 'test', 'moult:cluster': 'consul' };
const changed = '<return>true</return>';
const blank = volumeAnswer({ tags: owner });
const used = volumeAnswer({ tags: { ...owner, 'moult:initialised': 'yes' } });

function over(
  answer: GuestScripted,
  script: Readonly<Record<string, readonly Scripted[]>> = {},
  now: () => number = () => 0,
) {
  const tags = { CreateTags: [changed], DeleteTags: [changed] };
  const scripted = scriptedParts({ DescribeInstances: [instanceAnswer()], ...tags, ...script }, now);
  const sshPool = fakeSshPool({ 'i-1': answer });
  return { ...scripted, sshPool, guests: new SshGuests(scripted.parts, sshPool, 'consul') };
}

const stop = { kind: 'stop-service', instance: 'i-1', volume: 'vol-1' } as const;
const mount = {
  kind: 'mount-volume',
  volume: 'vol-1',
  instance: 'i-1',
  node: 'consul-1',
  cluster: 'consul',
  format: 'if-blank',
} as const;
const start = { kind: 'start-service', instance: 'i-1', node: 'consul-1', mode: 'form' } as const;

test('a service is stopped by a script that root reads from its standard input', async () => {
  const { guests, sshPool } = over({ kind: 'done' });
  expect(await guests.stopService(stop, testCall)).toEqual({ kind: 'done', result: { unmounted: 'yes' } });
  expect(sshPool.commands).toEqual(["sudo -n sh -s -- 'consul'"]);
});

test.each(['again', 'refused'])('the script’s outcome "%s" is passed on with its message', async (kind) => {
  const { guests } = over({ kind, because: 'consul is still deactivating' });
  expect(await guests.stopService(stop, testCall)).toEqual({ kind, because: 'consul is still deactivating' });
});

test('a failed SSH login has no effect, and is retried', async () => {
  const { guests } = over(new Error('i-1 accepts no SSH login yet'));
  expect(await guests.stopService(stop, testCall)).toEqual({
    kind: 'again',
    because: 'i-1 accepts no SSH login yet',
  });
});

test('a rejected SSH key fails the step immediately', async () => {
  const unusable = new SshFailed('authentication', 'this is a public key', { repeating: 'is-useless' });
  expect(await over(unusable).guests.stopService(stop, testCall)).toEqual({
    kind: 'refused',
    because: 'this is a public key',
  });
});

test.each([
  { ended: { kind: 'connection-lost' } },
  { ended: { kind: 'deadline', afterMs: 1 } },
  { ended: { kind: 'exited', code: 127 } },
  { kind: 'perhaps' },
] as const)(
  'an invalid response leaves the outcome unknown, and the session is dropped: %j',
  async (answer) => {
    const { guests, sshPool } = over(answer);
    expect(await guests.stopService(stop, testCall)).toMatchObject({ kind: 'unknown' });
    expect(sshPool.dropped).toEqual(['i-1']);
  },
);

test('no script runs after the lease has expired', async () => {
  const { guests, sshPool } = over({ kind: 'done' }, {}, () => testCall.notAfter);
  expect(await guests.stopService(stop, testCall)).toMatchObject({ kind: 'again' });
  expect(sshPool.commands).toEqual([]);
});

test('a volume that was never initialised may be formatted, and is noted as initialised afterwards', async () => {
  const { guests, sshPool, calls, changes } = over({ kind: 'done' }, { DescribeVolumes: [blank] });
  expect(await guests.mount(mount, testCall)).toMatchObject({ kind: 'done' });
  expect(sshPool.commands).toEqual(["sudo -n sh -s -- 'vol-1' 'consul-1' 'if-blank' 'consul'"]);
  expect(changes()).toEqual(['CreateTags', 'CreateTags']);
  const tagged = calls.filter((one) => one.get('Action') === 'CreateTags');
  expect(
    tagged.map((one) => [one.get('ResourceId.1'), one.get('Tag.1.Key'), one.get('Tag.1.Value')]),
  ).toEqual([
    ['i-1', 'moult:initialise', 'vol-1'],
    ['vol-1', 'moult:initialised', 'yes'],
  ]);
});

// Safety rule: a volume that is tagged as initialised is not formatted even on request, because that would erase its data.
test('a volume that was initialised is never formatted again, even when asked', async () => {
  const { guests, sshPool, changes } = over({ kind: 'done' }, { DescribeVolumes: [used] });
  expect(await guests.mount(mount, testCall)).toMatchObject({ kind: 'done' });
  expect(sshPool.commands).toEqual(["sudo -n sh -s -- 'vol-1' 'consul-1' 'never' 'consul'"]);
  expect(changes()).toEqual(['DeleteTags', 'CreateTags']);
});

test('if a volume must not be formatted, the instance’s permission is removed first', async () => {
  const { guests, changes, calls } = over({ kind: 'refused', because: 'blank' });
  expect(await guests.mount({ ...mount, format: 'never' }, testCall)).toMatchObject({ kind: 'refused' });
  expect(changes()).toEqual(['DeleteTags']);
  expect(calls.find((one) => one.get('Action') === 'DeleteTags')?.get('Tag.1.Key')).toBe('moult:initialise');
});

test('a volume that could not be mounted is not noted as initialised', async () => {
  const { guests, changes } = over({ kind: 'again', because: 'not there' }, { DescribeVolumes: [blank] });
  expect(await guests.mount(mount, testCall)).toMatchObject({ kind: 'again' });
  expect(changes()).toEqual(['CreateTags']);
});

test('a node of another cluster is not mounted here', async () => {
  const { guests, sshPool } = over({ kind: 'done' });
  expect(await guests.mount({ ...mount, cluster: 'etcd' }, testCall)).toMatchObject({ kind: 'refused' });
  expect(sshPool.commands).toEqual([]);
});

test('a service that bootstraps a cluster gets the permission, after its volume is tagged as initialised', async () => {
  const { guests, sshPool, calls } = over({ kind: 'done' });
  expect(await guests.startService(start, testCall)).toMatchObject({ kind: 'done' });
  expect(sshPool.commands).toEqual(["sudo -n sh -s -- 'consul' 'form' '10.0.0.16'"]);
  const tagged = calls.filter((one) => one.get('Action') === 'CreateTags');
  expect(tagged.map((one) => one.get('Tag.1.Key'))).toEqual(['moult:initialised', 'moult:initialise']);
});

// Safety rule: the instance tag that permits bootstrapping must be removed before a member rejoins, or the member could form a second
// cluster.
test('a rejoining service is started only without the permission to bootstrap', async () => {
  const { guests, sshPool, changes } = over({ kind: 'done' });
  expect(await guests.startService({ ...start, mode: 'rejoin' }, testCall)).toMatchObject({ kind: 'done' });
  expect(sshPool.commands).toEqual(["sudo -n sh -s -- 'consul' 'rejoin' '10.0.0.16'"]);
  expect(changes()).toEqual(['CreateTags', 'DeleteTags']);
});

test('the log of a service that does not start is quoted without secrets', async () => {
  const { parts, sshPool } = over({ kind: 'refused', because: 'token=abc, and a-stored-value' });
  const guests = new SshGuests(parts, sshPool, 'consul', {
    readSecrets: () => Promise.resolve(['a-stored-value']),
  });
  expect(await guests.startService(start, testCall)).toEqual({
    kind: 'refused',
    because: 'token=(redacted) and (redacted)',
  });
});

test('a machine of another cluster gets no permission', async () => {
  const foreign = instanceAnswer({ tags: { ...owner, 'moult:environment': 'prod' } });
  const { guests, sshPool } = over(
    { kind: 'done' },
    { DescribeInstances: [foreign], DescribeVolumes: [blank] },
  );
  expect(await guests.mount(mount, testCall)).toMatchObject({ kind: 'refused' });
  expect(sshPool.commands).toEqual([]);
});

test('the adapter rejects a service name that is not a valid systemd unit name', () => {
  const { parts } = scriptedParts({});
  expect(() => new SshGuests(parts, fakeSshPool({}), 'consul; reboot')).toThrow('name of a systemd service');
});

test('once a new cluster is up, its instances lose the permission to format and to bootstrap', async () => {
  const { parts, calls } = over({ kind: 'done' });
  await withdrawInitialise(parts, ['i-1', 'i-2'], testCall);
  await withdrawInitialise(parts, [], testCall);
  expect(calls.map((one) => Object.fromEntries(one))).toMatchObject([
    { Action: 'DeleteTags', 'ResourceId.1': 'i-1', 'ResourceId.2': 'i-2', 'Tag.1.Key': 'moult:initialise' },
  ]);
});

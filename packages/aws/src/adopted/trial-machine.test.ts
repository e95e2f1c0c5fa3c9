import { expect, test } from 'vitest';
import { fakeSshPool } from '../testing/fake-ssh-pool.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { tryImage } from './trial-checks.js';
import { makeMachineWithoutData, makeTrialMachine } from './trial-machine.js';
import { takeTrialSnapshot } from './trial-snapshot.js';

const mount = { at: '/data', uuid: 'u', type: 'xfs', options: 'noatime' };
const node = {
  name: 'a',
  instance: 'i-1',
  zone: 'z',
  address: '10.0.0.5',
  volume: 'vol-1',
  data: '/data',
  mount,
};

const device = (name: string, volume: string) =>
  `<item><deviceName>${name}</deviceName><ebs><volumeId>${volume}</volumeId><status>attached</status></ebs></item>`;

function account() {
  const scripted = scriptedEc2({
    DescribeInstances: [
      `<reservationSet><item><instancesSet><item><instanceId>i-1</instanceId><imageId>ami-0</imageId><subnetId>subnet-1</subnetId>
      <instanceState><name>running</name></instanceState><placement><availabilityZone>z</availabilityZone></placement>
      <rootDeviceName>/dev/xvda</rootDeviceName><blockDeviceMapping>${device('/dev/xvda', 'vol-0')}${device('/dev/sdf', 'vol-1')}</blockDeviceMapping>
      </item></instancesSet></item></reservationSet>`,
    ],
    DescribeInstanceAttribute: [''],
    CreateSecurityGroup: ['<groupId>sg-1</groupId>'],
    DescribeSecurityGroups: ['<securityGroupInfo><item><groupId>sg-1</groupId></item></securityGroupInfo>'],
    RunInstances: ['<instancesSet><item><instanceId>i-1</instanceId></item></instancesSet>'],
  });
  const { ec2, calls } = scripted;
  const request = {
    ec2,
    ec2Reads: ec2,
    node,
    image: 'ami-1',
    tags: { a: 'b' },
    signal: AbortSignal.timeout(4_000),
  };
  const launch = () => Object.fromEntries(calls.find((call) => call.get('Action') === 'RunInstances') ?? []);
  return { ...scripted, request, launch };
}

test('a trial machine asks for a public address if the nodes are reached at theirs', async () => {
  const { request, launch } = account();
  await makeMachineWithoutData({ ...request, reachedAt: 'public' });
  expect(launch()).toMatchObject({
    'NetworkInterface.1.AssociatePublicIpAddress': 'true',
    'NetworkInterface.1.SubnetId': 'subnet-1',
    'NetworkInterface.1.SecurityGroupId.1': 'sg-1',
  });
  expect(launch()).not.toHaveProperty('SubnetId');
});

test("a machine without data suppresses the image's own mapping of the data device", async () => {
  const { request, launch, changes } = account();
  await makeMachineWithoutData(request);
  expect(launch()).toMatchObject({
    'BlockDeviceMapping.1.DeviceName': '/dev/sdf',
    'BlockDeviceMapping.1.NoDevice': '',
  });
  expect(changes()).toEqual(['CreateSecurityGroup', 'RunInstances']);
});

test('an existing snapshot is used instead of a new one', async () => {
  const { request, launch, changes } = account();
  await makeTrialMachine({ ...request, snapshot: 'snap-own' });
  expect(launch()).toMatchObject({ 'BlockDeviceMapping.1.Ebs.SnapshotId': 'snap-own' });
  expect(changes()).not.toContain('CreateSnapshot');
});

test('a copy of an XFS volume is mounted with nouuid', async () => {
  const sessions = fakeSshPool({ 'i-1': { kind: 'done' } });
  await tryImage(sessions, 'etcd', node);
  expect(sessions.commands[0]).toContain('noatime,nouuid');
});

/** Takes a snapshot that EC2 describes in these states, one every 20 minutes. */
function snapshotWith(states: readonly (readonly [string, number])[]) {
  const { ec2 } = scriptedEc2({
    CreateSnapshot: ['<snapshotId>snap-1</snapshotId>'],
    DescribeSnapshots: states.map(
      ([state, percent]) =>
        `<snapshotSet><item><status>${state}</status><progress>${percent}%</progress></item></snapshotSet>`,
    ),
  });
  const clock = { minutes: 0 };
  const said: string[] = [];
  const sleep = () => Promise.resolve(void (clock.minutes += 20));
  const parts = { ec2, ec2Reads: ec2, tags: {}, now: () => clock.minutes * 60_000, sleep };
  return { taken: takeTrialSnapshot({ ...parts, say: (line) => said.push(line) }, 'vol-1'), clock, said };
}

test('a snapshot is awaited for hours while it makes progress, which is shown', async () => {
  const growing = Array.from({ length: 20 }, (_, at) => ['pending', 10 * Math.floor(at / 2)] as const);
  const { taken, clock, said } = snapshotWith([...growing, ['completed', 100]]);
  expect(await taken).toBe('snap-1');
  expect(clock.minutes).toBe(400);
  expect(said).toHaveLength(10);
  expect(said.at(-1)).toBe('snapshot snap-1 of vol-1: 90%');
});

test('a snapshot that fails ends the wait at once, and one that is stuck after two hours', async () => {
  const failed = snapshotWith([['error', 3]]);
  await expect(failed.taken).rejects.toThrow('snap-1 of vol-1 failed');
  expect(failed.clock.minutes).toBe(0);
  const stuck = snapshotWith([['pending', 3]]);
  await expect(stuck.taken).rejects.toThrow('last seen');
  expect(stuck.clock.minutes).toBe(120);
});

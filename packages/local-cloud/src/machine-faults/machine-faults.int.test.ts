import {
  AttachVolumeCommand,
  CreateVolumeCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
  RebootInstancesCommand,
  StopInstancesCommand,
} from '@aws-sdk/client-ec2';
import {
  AddRoleToInstanceProfileCommand,
  CreateInstanceProfileCommand,
  CreateRoleCommand,
  IAMClient,
} from '@aws-sdk/client-iam';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { LocalCloud } from '../cloud.js';
import { probeSsh, readSshBannerFrom } from '../conformance/ssh-probe.js';
import { runOverSsh } from '../conformance/login.js';
import { waitForState, makePlace, type Place, type RunningInstance } from '../conformance/place.js';
import { openTarget, type Target } from '../conformance/target.js';
import { eventually } from '../conformance/wait.js';
import { readEngineFacts, openEngine } from '../machines/engine.js';
import { hasBlockCgroups } from '../machines/speed-limits.js';

let target: Target;
let place: Place;
let cloud: LocalCloud;
let first: RunningInstance;
let second: RunningInstance;
beforeAll(async () => {
  target = await openTarget();
  if (target.cloud === undefined) throw new Error('These tests need a cloud of ours.');
  cloud = target.cloud;
  place = await makePlace(target, 58);
  [first, second] = [await place.runUp(), await place.runUp()];
  for (const { PrivateIpAddress } of [first, second])
    await eventually('sshd', () => greeted(PrivateIpAddress));
});
afterAll(async () => {
  await place[Symbol.asyncDispose]();
  await target[Symbol.asyncDispose]();
});

/** Whether this host receives an SSH banner from the address. */
async function greets(address: string): Promise<boolean> {
  using sshProbe = await probeSsh(address);
  return sshProbe.banner === 'SSH-';
}
const greeted = async (address: string) => ((await greets(address)) ? true : undefined);

function run(instance: RunningInstance, command: string): Promise<string> {
  const loginAddress = { instanceId: instance.InstanceId, host: instance.PrivateIpAddress };
  return runOverSsh(target, place, loginAddress, command);
}

/** Whether one instance receives an SSH banner from another. */
async function reaches(from: RunningInstance, to: RunningInstance): Promise<boolean> {
  return (await readSshBannerFrom({ target, place }, from, to.PrivateIpAddress)) === 'SSH-';
}

const party = ({ InstanceId }: RunningInstance) => ({ kind: 'instance', instanceId: InstanceId }) as const;

/** Returns the logged events of the named fault. */
const eventsOf = (name: string) =>
  cloud.faults
    .events()
    .filter(({ fault }) => fault === name)
    .map(({ what }) => what);

async function attachedVolume(instance: RunningInstance, Device = '/dev/sdf'): Promise<string> {
  const { VolumeId = '' } = await target.ec2.send(
    new CreateVolumeCommand({ AvailabilityZone: place.zone, Size: 1, VolumeType: 'gp3' }),
  );
  const state = (wanted: string) =>
    eventually(`${VolumeId} ${wanted}`, async () => {
      const { Volumes } = await target.ec2.send(new DescribeVolumesCommand({ VolumeIds: [VolumeId] }));
      const [volume] = Volumes ?? [];
      return (volume?.Attachments?.[0]?.State ?? volume?.State) === wanted ? true : undefined;
    });
  await state('available');
  const { InstanceId } = instance;
  await target.ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device }));
  await state('attached');
  return VolumeId;
}

test('a partition separates only the two named machines, until it is healed', async () => {
  const third = await place.runUp();
  await eventually('sshd', () => greeted(third.PrivateIpAddress));
  const seen = async () => ({
    between: [await reaches(first, second), await reaches(second, first)],
    elsewhere: [await reaches(first, third), await reaches(third, second), await reaches(second, third)],
    operator: [await greets(first.PrivateIpAddress), await greets(second.PrivateIpAddress)],
  });
  const whole = { between: [true, true], elsewhere: [true, true, true], operator: [true, true] };
  expect(await seen()).toEqual(whole);
  const { name } = await cloud.machineFaults.inject({
    kind: 'partition',
    between: [party(first)],
    and: [party(second)],
  });
  expect(await seen()).toEqual({ ...whole, between: [false, false] });
  expect(await cloud.machineFaults.heal(name)).toBe(true);
  expect(await seen()).toEqual(whole);
  expect(await cloud.machineFaults.heal(name)).toBe(false);
  expect(eventsOf(name)).toEqual([
    `partition between ${first.InstanceId} and ${second.InstanceId}`,
    `healed: partition between ${first.InstanceId} and ${second.InstanceId}`,
  ]);
});

test('a partition from the operator blocks an open session, but not traffic between machines', async () => {
  using session = await probeSsh(first.PrivateIpAddress);
  await cloud.machineFaults.inject({
    kind: 'partition',
    name: 'operator',
    between: [{ kind: 'operator' }],
    and: [party(first)],
  });
  expect(await session.answers()).toBe(false);
  expect(await greets(first.PrivateIpAddress)).toBe(false);
  expect(await reaches(second, first)).toBe(true);
  await cloud.machineFaults.heal('operator');
  expect(await greets(first.PrivateIpAddress)).toBe(true);
});

test('a zone is partitioned from all others, and the partition heals by itself', async () => {
  const other = await place.runUp({ SubnetId: place.otherSubnetId });
  await eventually('sshd', () => greeted(other.PrivateIpAddress));
  const zone = {
    kind: 'partition',
    between: [{ kind: 'zone', zone: other.Placement?.AvailabilityZone ?? '' }],
    and: 'everybody-else',
  } as const;
  // The partition has no `seconds` and is healed explicitly, because on a busy host the probes could outlast any fixed duration.
  await cloud.machineFaults.inject({ ...zone, name: 'zone' });
  expect(await reaches(first, other)).toBe(false);
  expect(await reaches(first, second)).toBe(true);
  expect(await greets(other.PrivateIpAddress)).toBe(false);
  await cloud.machineFaults.heal('zone');

  const fault = await cloud.machineFaults.inject({ ...zone, seconds: 3 });
  expect(cloud.machineFaults.list()).toContainEqual(fault);
  await eventually('healed', () => greeted(other.PrivateIpAddress));
  expect(cloud.machineFaults.list()).not.toContainEqual(fault);
});

test('a paused machine freezes with its connections open, and resumes', async () => {
  using session = await probeSsh(second.PrivateIpAddress);
  const { fault } = await cloud.machineFaults.inject({
    kind: 'pause',
    name: 'still',
    instanceId: [second.InstanceId],
  });
  // The result names the instance that was drawn from the list.
  expect(fault).toMatchObject({ instanceId: second.InstanceId });
  expect(await session.answers()).toBe(false);
  const { Reservations } = await target.ec2.send(
    new DescribeInstancesCommand({ InstanceIds: [second.InstanceId] }),
  );
  expect(Reservations?.[0]?.Instances?.[0]?.State?.Name).toBe('running');
  await cloud.machineFaults.heal('still');
  expect(await session.answers()).toBe(true);
  expect(eventsOf('still')).toEqual([`pause ${second.InstanceId}`, `healed: pause ${second.InstanceId}`]);
});

test('a full volume refuses writes, even from root, until it is healed', async () => {
  const volumeId = await attachedVolume(first);
  await expect(cloud.machineFaults.inject({ kind: 'volume-full', volumeId })).rejects.toThrow('not mounted');
  await run(first, 'sudo mkfs.ext4 -q /dev/sdf; sudo mkdir -p "/da ta"; sudo mount /dev/sdf "/da ta"');
  const write = 'sudo dd if=/dev/zero of="/da ta/file" bs=64k count=16 conv=fsync 2>&1 | tail -n 1';
  expect(await run(first, write)).toContain('copied');
  await run(first, 'sudo rm "/da ta/file"');
  await cloud.machineFaults.inject({ kind: 'volume-full', name: 'full', volumeId });
  expect(await run(first, write.replace(' | tail -n 1', ''))).toContain('No space left on device');
  await cloud.machineFaults.heal('full');
  expect(await run(first, write)).toContain('copied');
  // Healing the fault must have removed the files that filled the volume.
  expect(await run(first, 'ls -A "/da ta"')).toBe('file\nlost+found\n');
  expect(eventsOf('full')).toEqual([`volume-full ${volumeId}`, `healed: volume-full ${volumeId}`]);
});

test('a frozen volume blocks writes until it is healed, and does not keep its instance from rebooting', async () => {
  const volumeId = await attachedVolume(first, '/dev/sdg');
  const frozen = { kind: 'volume-frozen', name: 'frozen', volumeId } as const;
  await expect(cloud.machineFaults.inject(frozen)).rejects.toThrow('not mounted');
  await run(first, 'sudo mkfs.ext4 -q /dev/sdg; sudo mkdir /cold; sudo mount /dev/sdg /cold');
  const write = (name: string) => `sudo systemd-run -q touch /cold/${name}; sleep 2; ls /cold`;
  await cloud.machineFaults.inject(frozen);
  expect(await run(first, write('one'))).toBe('lost+found\n');
  await cloud.machineFaults.heal('frozen');
  await expect.poll(() => run(first, 'ls /cold'), { timeout: 30_000 }).toContain('one');
  await cloud.machineFaults.inject(frozen);
  expect(await run(first, write('two'))).not.toContain('two');
  await target.ec2.send(new RebootInstancesCommand({ InstanceIds: [first.InstanceId] }));
  await expect.poll(() => run(first, 'ls /cold'), { timeout: 60_000 }).toBe('');
  await cloud.machineFaults.heal('frozen');
});

test('a slow volume obeys its limits across a reboot until healed, or is refused if the kernel lacks support', async () => {
  const volumeId = await attachedVolume(second);
  const seconds = async (blocks: string) =>
    Number(
      await run(
        second,
        `sudo sh -c 's=$(date +%s%N); dd if=/dev/zero of=/dev/sdf ${blocks} oflag=direct 2>/dev/null; e=$(date +%s%N); echo $(( (e - s) / 1000000 ))'`,
      ),
    ) / 1000;
  const slow = (limit: object) =>
    cloud.machineFaults.inject({ kind: 'volume-slow', name: 'slow', volumeId, ...limit });
  const { cgroup } = await readEngineFacts(openEngine());
  if (!(await hasBlockCgroups(cgroup))) {
    await expect(slow({ bytesPerSecond: 2 ** 20 })).rejects.toThrow(
      'This kernel has no cgroups for block devices, so volumes cannot be throttled.',
    );
    expect(eventsOf('slow')).toEqual([]);
    return;
  }
  const [bytes, operations] = ['bs=256k count=8', 'bs=4k count=20'];
  const fast = [await seconds(bytes), await seconds(operations)];
  await slow({ bytesPerSecond: 2 ** 20 });
  const byBytes = await seconds(bytes);
  await target.ec2.send(new RebootInstancesCommand({ InstanceIds: [second.InstanceId] }));
  await cloud.idle();
  const rebooted = await seconds(bytes);
  await cloud.machineFaults.heal('slow');
  await slow({ operationsPerSecond: 10 });
  const byOperations = await seconds(operations);
  await cloud.machineFaults.heal('slow');
  const again = [await seconds(bytes), await seconds(operations)];
  console.log(
    `2 MiB written: ${fast[0]} s, at 1 MiB/s ${byBytes} s, rebooted ${rebooted} s, healed ${again[0]} s; ` +
      `20 writes: ${fast[1]} s, at 10 a second ${byOperations} s, healed ${again[1]} s`,
  );
  // Each throttled measurement should take two seconds. The bound is lower, because the kernel may allow an initial burst.
  for (const slowed of [byBytes, rebooted, byOperations]) expect(slowed).toBeGreaterThan(1.2);
  expect(again[0]).toBeLessThan(byBytes / 2);
  expect(again[1]).toBeLessThan(byOperations / 2);
  const once = [`volume-slow ${volumeId}`, `healed: volume-slow ${volumeId}`];
  expect(eventsOf('slow')).toEqual([...once, ...once]);
});

test('a killed machine stops its instance as a crash does', async () => {
  const { InstanceId } = await place.runUp();
  const { name } = await cloud.machineFaults.inject({ kind: 'kill', instanceId: InstanceId });
  expect(eventsOf(name)).toEqual([`kill ${InstanceId}`]);
  expect((await waitForState(target, InstanceId, 'stopped')).StateReason?.Code).toBe(
    'Client.InstanceInitiatedShutdown',
  );
  await expect(cloud.machineFaults.inject({ kind: 'kill', instanceId: InstanceId })).rejects.toThrow(
    `${InstanceId} is not running: stopped.`,
  );
});

test('a paused machine can be stopped by a forced power-off', async () => {
  const { InstanceId } = await place.runUp();
  await cloud.machineFaults.inject({ kind: 'pause', instanceId: InstanceId });
  await target.ec2.send(new StopInstancesCommand({ InstanceIds: [InstanceId] }));
  await waitForState(target, InstanceId, 'stopped');
});

test('the requested number of instances die after reaching running', async () => {
  cloud.faults.add({ kind: 'instance-dies', name: 'dies', count: 1, seconds: 0.3 });
  const { InstanceId } = await place.runUp();
  expect((await waitForState(target, InstanceId, 'terminated')).StateReason).toMatchObject({
    Code: 'Server.InternalError',
  });
  await place.runUp();
  expect(cloud.faults.list().find(({ name }) => name === 'dies')).toMatchObject({ matched: 2, hits: 1 });
  expect(eventsOf('dies')).toEqual([`${InstanceId} dies`]);
  cloud.faults.remove('dies');
});

test('a machine receives short-lived role credentials', async () => {
  const { endpoint, region, credentials } = cloud;
  const iam = new IAMClient({ endpoint, region, credentials });
  const named = { InstanceProfileName: 'brief', RoleName: 'brief' };
  await iam.send(new CreateRoleCommand({ ...named, AssumeRolePolicyDocument: '{}' }));
  await iam.send(new CreateInstanceProfileCommand(named));
  await iam.send(new AddRoleToInstanceProfileCommand(named));
  cloud.faults.add({ kind: 'short-credentials', name: 'short', role: 'brief', seconds: 300 });
  const machine = await place.runUp({ IamInstanceProfile: { Name: 'brief' } });
  await eventually('sshd', () => greeted(machine.PrivateIpAddress));
  const base = 'http://169.254.169.254/latest';
  const read = `t=$(curl -s -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' ${base}/api/token); curl -s -H "X-aws-ec2-metadata-token: $t" ${base}/meta-data/iam/security-credentials/brief`;
  const { Expiration } = JSON.parse(await run(machine, read)) as { readonly Expiration: string };
  const seconds = (Date.parse(Expiration) - Date.now()) / 1000;
  expect(seconds).toBeGreaterThan(0);
  expect(seconds).toBeLessThanOrEqual(300);
  expect(eventsOf('short')).toContain(`credentials of brief for ${machine.InstanceId}`);
  cloud.faults.remove('short');
});

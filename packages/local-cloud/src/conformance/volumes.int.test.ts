import {
  CreateSnapshotCommand,
  CreateVolumeCommand,
  DeleteVolumeCommand,
  DescribeVolumesCommand,
  DescribeVolumeStatusCommand,
  DetachVolumeCommand,
  ModifyInstanceAttributeCommand,
  RebootInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { untilTrue } from '../machines/testing/until-true.js';
import { bootOf, waitForNextBoot } from './boots.js';
import { byId, disksOf } from './disks.js';
import { runOverSsh } from './login.js';
import { waitForState, type Place, type RunningInstance } from './place.js';
import { api, row } from './row.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';
import { eventually, catchRefusal } from './wait.js';

let target: Target;
let place: Place;
let shared: RunningInstance;
usePlace(92, {
  begin: async (fixture) => {
    ({ target, place } = fixture);
    shared = await place.runUp();
  },
});

const { volume, volumeIs, attach, detach, attached, available, completed } = disksOf(() => ({
  target,
  place,
}));
const runOn = ({ InstanceId }: RunningInstance, command: string) =>
  runOverSsh(target, place, { instanceId: InstanceId }, command);

row('an attached volume cannot be attached again', { doc: api('AttachVolume') }, async () => {
  const id = await volume();
  await attach(id, shared.InstanceId, '/dev/sdf');
  expect(await catchRefusal(attach(id, shared.InstanceId, '/dev/sdg'))).toBe('VolumeInUse');
  await attached(id);
  await detach(id, shared.InstanceId);
  await available(id);
});

row(
  'a device name in use is refused under either of its spellings',
  { doc: 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/device_naming.html' },
  async () => {
    const [one, two] = [await volume(), await volume()];
    await attach(one, shared.InstanceId, '/dev/sdh');
    expect(await catchRefusal(attach(two, shared.InstanceId, '/dev/xvdh'))).toBe('InvalidParameterValue');
    await attached(one);
    await detach(one, shared.InstanceId);
    await available(one);
  },
);

row(
  'a volume of another zone cannot be attached',
  { doc: 'https://docs.aws.amazon.com/ebs/latest/userguide/ebs-attaching-volume.html' },
  async () => {
    const id = await volume({ AvailabilityZone: `${target.region}b` });
    expect(await catchRefusal(attach(id, shared.InstanceId, '/dev/sdi'))).toBe('InvalidVolume.ZoneMismatch');
  },
);

row(
  'a volume cannot be attached to an instance that is terminated',
  { doc: api('AttachVolume') },
  async () => {
    const { InstanceId } = await place.runUp();
    const id = await volume();
    await target.ec2.send(new TerminateInstancesCommand({ InstanceIds: [InstanceId] }));
    expect(await catchRefusal(attach(id, InstanceId, '/dev/sdf'))).toBe('IncorrectState');
  },
);

row('an unattached volume cannot be detached', { doc: api('DetachVolume') }, async () => {
  const id = await volume();
  expect(await catchRefusal(target.ec2.send(new DetachVolumeCommand({ VolumeId: id })))).toBe(
    'IncorrectState',
  );
});

row(
  'an attached volume cannot be deleted',
  {
    doc: api('DeleteVolume'),
    why: 'the local cloud implements volumes itself, so moto’s check does not apply',
  },
  async () => {
    const id = await volume();
    await attach(id, shared.InstanceId, '/dev/sdj');
    await attached(id);
    expect(await catchRefusal(target.ec2.send(new DeleteVolumeCommand({ VolumeId: id })))).toBe(
      'VolumeInUse',
    );
    await detach(id, shared.InstanceId);
    await available(id);
  },
);

row(
  'a deleted volume is not found any more, and cannot be deleted twice',
  { doc: api('DeleteVolume'), why: 'the local cloud implements volumes itself' },
  async () => {
    const id = await volume();
    await target.ec2.send(new DeleteVolumeCommand({ VolumeId: id }));
    const gone = await eventually(`${id} is gone`, async () => {
      const error = await catchRefusal(target.ec2.send(new DescribeVolumesCommand({ VolumeIds: [id] })));
      return error === 'no error' ? undefined : error;
    });
    expect(gone).toBe('InvalidVolume.NotFound');
    expect(await catchRefusal(target.ec2.send(new DeleteVolumeCommand({ VolumeId: id })))).toBe(
      'InvalidVolume.NotFound',
    );
  },
);

row(
  'a volume attached after launch outlives its instance, unless DeleteOnTermination is set',
  {
    doc: 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/preserving-volumes-on-termination.html',
    why: 'a wrong result would lose data',
  },
  async () => {
    const instance = await place.runUp();
    const [kept, doomed] = [await volume(), await volume()];
    await attach(kept, instance.InstanceId, '/dev/sdf');
    await attach(doomed, instance.InstanceId, '/dev/sdg');
    await Promise.all([attached(kept), attached(doomed)]);
    await target.ec2.send(
      new ModifyInstanceAttributeCommand({
        InstanceId: instance.InstanceId,
        BlockDeviceMappings: [{ DeviceName: '/dev/sdg', Ebs: { DeleteOnTermination: true } }],
      }),
    );
    await target.ec2.send(new TerminateInstancesCommand({ InstanceIds: [instance.InstanceId] }));
    await waitForState(target, instance.InstanceId, 'terminated');
    await available(kept);
    const gone = await eventually('the marked volume is gone', async () => {
      const error = await catchRefusal(target.ec2.send(new DescribeVolumesCommand({ VolumeIds: [doomed] })));
      return error === 'no error' ? undefined : error;
    });
    expect(gone).toBe('InvalidVolume.NotFound');
  },
);

row('a volume cannot be smaller than its source snapshot', { doc: api('CreateVolume') }, async () => {
  const id = await volume({ Size: 2 });
  const { SnapshotId } = await target.ec2.send(new CreateSnapshotCommand({ VolumeId: id }));
  await completed(SnapshotId ?? '');
  const make = target.ec2.send(
    new CreateVolumeCommand({ AvailabilityZone: place.zone, SnapshotId, Size: 1 }),
  );
  expect(await catchRefusal(make)).toBe('InvalidParameterValue');
});

row(
  'data written on one instance is readable on the next, under both device names after a reboot',
  { doc: 'https://docs.aws.amazon.com/ebs/latest/userguide/ebs-detaching-volume.html', machines: true },
  async () => {
    const [first, second] = [await place.runUp(), await place.runUp()];
    const id = await volume();
    const device = byId(id);
    const name = '/dev/sdf';
    await attach(id, first.InstanceId, name);
    await attached(id);
    const write = `sudo mkfs.ext4 -q ${device} && sudo mount ${device} /mnt && head -c 300000 /dev/urandom | sudo tee /mnt/data | sha256sum && sudo umount /mnt`;
    const written = await runOn(first, write);
    expect(written).toMatch(/^[0-9a-f]{64} {2}-\n$/);
    await detach(id, first.InstanceId);
    await available(id);
    expect(await runOn(first, `test -e ${device} || test -e ${name}; echo $?`)).toBe('1\n');
    await attach(id, second.InstanceId, '/dev/sdf');
    await attached(id);
    const read = `sudo mount ${device} /mnt && sudo sha256sum < /mnt/data; sudo umount /mnt`;
    expect(await runOn(second, read)).toBe(written);
    const machine = { target, place, instanceId: second.InstanceId };
    const before = await bootOf(machine);
    await target.ec2.send(new RebootInstancesCommand({ InstanceIds: [second.InstanceId] }));
    await waitForNextBoot(machine, before);
    expect(await runOn(second, read)).toBe(written);
    const same = `test -b ${name} && test ${name} -ef ${device}; echo $?`;
    // On Nitro only Amazon Linux's udev rules create the requested device name, so it is checked only locally.
    if (target.kind === 'local') expect(await runOn(second, same)).toBe('0\n');
  },
);

row(
  'detaching a mounted volume stays busy until it is unmounted',
  { doc: api('DetachVolume'), machines: true },
  async () => {
    const instance = await place.runUp();
    const id = await volume();
    await attach(id, instance.InstanceId, '/dev/sdf');
    await attached(id);
    const device = byId(id);
    await runOn(instance, `sudo mkfs.ext4 -q ${device} && sudo mount ${device} /mnt`);
    await detach(id, instance.InstanceId);
    await volumeIs(id, (v) => v.Attachments?.[0]?.State === 'busy');
    await runOn(instance, 'sudo umount /mnt');
    await available(id);
  },
);

row(
  'a forced detach of a mounted volume keeps synced writes and loses the rest',
  { doc: api('DetachVolume'), machines: true },
  async () => {
    const [first, second] = [await place.runUp(), await place.runUp()];
    const id = await volume();
    await attach(id, first.InstanceId, '/dev/sdf');
    await attached(id);
    // Keep writing through the forced detach, so that some data is unsynced even if another process syncs.
    const write = 'i=0; while i=$((i+1)); do echo $i >>/mnt/rest || exit; echo $i >>/var/tmp/written; done';
    const start = `sudo sh -c 'mkfs.ext4 -q ${byId(id)} && mount ${byId(id)} /mnt && echo synced >/mnt/kept && sync -f /mnt; (${write}) </dev/null >/dev/null 2>&1 & echo $! >/var/tmp/writer; ${untilTrue('[ -s /var/tmp/written ]')}'`;
    await runOn(first, start);
    await detach(id, first.InstanceId, true);
    await available(id);
    const written = await runOn(
      first,
      'sudo kill $(cat /var/tmp/writer) 2>/dev/null; tail -n 1 /var/tmp/written',
    );
    await attach(id, second.InstanceId, '/dev/sdf');
    await attached(id);
    // The last block may be only partly written, so lines that are not numbers are ignored.
    const last = `cat /mnt/rest 2>/dev/null | tr -d '\\000' | grep -E '^[0-9]+$' | tail -n 1`;
    const read = `sudo mount ${byId(id)} /mnt && cat /mnt/kept; ${last}; sudo umount /mnt`;
    const [kept, reached = ''] = (await runOn(second, read)).split('\n');
    expect(kept).toBe('synced');
    expect(Number(written)).toBeGreaterThan(0);
    expect(Number(reached)).toBeLessThan(Number(written));
  },
);

row(
  'a volume created from a snapshot has the data as of the snapshot',
  { doc: api('CreateSnapshot'), machines: true },
  async () => {
    const instance = await place.runUp();
    const id = await volume();
    await attach(id, instance.InstanceId, '/dev/sdf');
    await attached(id);
    const say = (text: string) => runOn(instance, `printf ${text} | sudo tee ${byId(id)} >/dev/null; sync`);
    await say('before');
    const { SnapshotId = '' } = await target.ec2.send(new CreateSnapshotCommand({ VolumeId: id }));
    await completed(SnapshotId);
    await say('AFTER.');
    const copy = await volume({ SnapshotId });
    await attach(copy, instance.InstanceId, '/dev/sdg');
    await attached(copy);
    const read = `sudo head -c 6 ${byId(id)}; sudo head -c 6 ${byId(copy)}`;
    expect(await runOn(instance, read)).toBe('AFTER.before');
  },
);

row(
  'an initialization rate needs a snapshot, and is 100 to 300 MiB/s',
  { doc: api('CreateVolume') },
  async () => {
    const { SnapshotId = '' } = await target.ec2.send(
      new CreateSnapshotCommand({ VolumeId: await volume() }),
    );
    await completed(SnapshotId);
    expect(await catchRefusal(volume({ VolumeInitializationRate: 100 }))).toMatch(/^InvalidParameter/);
    for (const VolumeInitializationRate of [99, 301])
      expect(await catchRefusal(volume({ SnapshotId, VolumeInitializationRate }))).toMatch(
        /^InvalidParameter/,
      );
  },
);

row('a volume reports the end of its initialization', { doc: api('DescribeVolumeStatus') }, async () => {
  const { SnapshotId = '' } = await target.ec2.send(new CreateSnapshotCommand({ VolumeId: await volume() }));
  await completed(SnapshotId);
  const id = await volume({ SnapshotId, VolumeInitializationRate: 300 });
  expect(await available(id)).toMatchObject({ VolumeInitializationRate: 300 });
  const status = await eventually(`${id} initialized`, async () => {
    const { VolumeStatuses } = await target.ec2.send(new DescribeVolumeStatusCommand({ VolumeIds: [id] }));
    return VolumeStatuses?.find((one) => one.InitializationStatusDetails?.Progress === 100);
  });
  expect(status.VolumeStatus?.Details).toContainEqual({ Name: 'initialization-state', Status: 'completed' });
  expect(status.InitializationStatusDetails).toMatchObject({
    InitializationType: 'provisioned-rate',
    EstimatedTimeToCompleteInSeconds: 0,
  });
});

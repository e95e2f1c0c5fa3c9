import {
  CreateSnapshotCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
  StartInstancesCommand,
  StopInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { byId, disksOf } from './disks.js';
import { runOverSsh } from './login.js';
import { waitForState, type Place, type RunningInstance } from './place.js';
import { api, row } from './row.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';
import { eventually, catchRefusal } from './wait.js';

let target: Target;
let place: Place;
usePlace(97, {
  begin: (fixture) => {
    ({ target, place } = fixture);
  },
});

const { volume, volumeIs, attach, attached, available, completed } = disksOf(() => ({ target, place }));
const inside = ({ InstanceId }: RunningInstance, command: string) =>
  runOverSsh(target, place, { instanceId: InstanceId }, command);

row(
  'encryption is reported for a volume, its snapshot and a volume created from the snapshot',
  {
    doc: 'https://docs.aws.amazon.com/ebs/latest/userguide/how-ebs-encryption-works.html',
    why: 'the local cloud implements volumes itself, and encryption checks read these responses',
  },
  async () => {
    const [sealed, open] = [await volume(), await volume({ Encrypted: false })];
    expect((await volumeIs(sealed, () => true)).Encrypted).toBe(true);
    expect((await volumeIs(open, () => true)).Encrypted).toBe(false);
    const { SnapshotId = '' } = await target.ec2.send(new CreateSnapshotCommand({ VolumeId: sealed }));
    expect((await completed(SnapshotId)).Encrypted).toBe(true);
    const copy = await volume({ SnapshotId, Encrypted: undefined });
    expect((await volumeIs(copy, () => true)).Encrypted).toBe(true);
  },
);

row(
  'a volume created at launch is deleted or kept on termination, according to DeleteOnTermination',
  {
    doc: 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/preserving-volumes-on-termination.html',
    why: 'a wrong result would lose data',
  },
  async () => {
    const { InstanceId } = await place.runUp({
      BlockDeviceMappings: [
        { DeviceName: '/dev/sdf', Ebs: { VolumeSize: 1, DeleteOnTermination: true } },
        { DeviceName: '/dev/sdg', Ebs: { VolumeSize: 1, DeleteOnTermination: false } },
      ],
    });
    const byDevice = await eventually('both devices are shown', async () => {
      const answer = await target.ec2.send(new DescribeInstancesCommand({ InstanceIds: [InstanceId] }));
      const mappings = answer.Reservations?.[0]?.Instances?.[0]?.BlockDeviceMappings ?? [];
      const idOf = (name: string) => mappings.find((one) => one.DeviceName === name)?.Ebs?.VolumeId;
      const [doomed, kept] = [idOf('/dev/sdf'), idOf('/dev/sdg')];
      return doomed === undefined || kept === undefined ? undefined : { doomed, kept };
    });
    await target.ec2.send(new TerminateInstancesCommand({ InstanceIds: [InstanceId] }));
    await waitForState(target, InstanceId, 'terminated');
    await available(byDevice.kept);
    const asked = new DescribeVolumesCommand({ VolumeIds: [byDevice.doomed] });
    const gone = await eventually(`${byDevice.doomed} is gone`, async () => {
      const error = await catchRefusal(target.ec2.send(asked));
      return error === 'no error' ? undefined : error;
    });
    expect(gone).toBe('InvalidVolume.NotFound');
  },
);

row(
  'a guest sees the size of a volume, whether it was attached at launch or later',
  { doc: api('CreateVolume'), machines: true },
  async () => {
    const instance = await place.runUp({
      BlockDeviceMappings: [{ DeviceName: '/dev/sdg', Ebs: { VolumeSize: 3, DeleteOnTermination: true } }],
    });
    const id = await volume({ Size: 2 });
    await attach(id, instance.InstanceId, '/dev/sdf');
    await attached(id);
    const ofLaunch = await eventually('the volume created at launch', async () => {
      const Filters = [
        { Name: 'attachment.instance-id', Values: [instance.InstanceId] },
        { Name: 'attachment.device', Values: ['/dev/sdg'] },
      ];
      return (await target.ec2.send(new DescribeVolumesCommand({ Filters }))).Volumes?.[0]?.VolumeId;
    });
    const sizes = `sudo blockdev --getsize64 ${byId(id)}; sudo blockdev --getsize64 ${byId(ofLaunch)}`;
    expect(await inside(instance, sizes)).toBe(`${2 * 1024 ** 3}\n${3 * 1024 ** 3}\n`);
  },
);

row(
  'a volume keeps its device names and contents across a stop and a start',
  { doc: 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/Stop_Start.html', machines: true },
  async () => {
    const instance = await place.runUp();
    const InstanceIds = [instance.InstanceId];
    const id = await volume();
    const [device, name] = [byId(id), '/dev/sdf'];
    await attach(id, instance.InstanceId, name);
    await attached(id);
    await inside(instance, `printf kept | sudo tee ${device} >/dev/null; sync`);
    await target.ec2.send(new StopInstancesCommand({ InstanceIds }));
    await waitForState(target, instance.InstanceId, 'stopped');
    expect((await volumeIs(id, () => true)).Attachments?.[0]).toMatchObject({
      State: 'attached',
      Device: name,
    });
    await target.ec2.send(new StartInstancesCommand({ InstanceIds }));
    await waitForState(target, instance.InstanceId, 'running');
    expect(await inside(instance, `sudo head -c 4 ${device}`)).toBe('kept');
    const same = `test -b ${name} && test ${name} -ef ${device}; echo $?`;
    // On Nitro only Amazon Linux's udev rules create the requested device name, so it is checked only locally.
    if (target.kind === 'local') expect(await inside(instance, same)).toBe('0\n');
  },
);

row(
  'a guest cannot read another instance’s volume by creating a device node with its numbers',
  { doc: 'https://docs.aws.amazon.com/ebs/latest/userguide/ebs-attaching-volume.html', machines: true },
  async () => {
    const [holder, thief] = [await place.runUp(), await place.runUp()];
    const id = await volume();
    await attach(id, holder.InstanceId, '/dev/sdf');
    await attached(id);
    await inside(holder, `printf secret | sudo tee ${byId(id)} >/dev/null; sync`);
    expect(await inside(holder, `sudo head -c 6 ${byId(id)}`)).toBe('secret');
    const numbers = (await inside(holder, `stat -Lc '%t %T' ${byId(id)}`)).trim().split(' ');
    const [major, minor] = numbers.map((number) => Number.parseInt(number, 16));
    const make = `sudo mknod /dev/thief b ${major} ${minor}; sudo head -c 6 /dev/thief`;
    const read = await inside(thief, make);
    expect(read).not.toContain('secret');
    // On EC2, another instance's device numbers mean nothing here. Local instances share one kernel, so opening the device must be denied.
    if (target.kind === 'local') expect(read).toContain('Operation not permitted');
  },
);

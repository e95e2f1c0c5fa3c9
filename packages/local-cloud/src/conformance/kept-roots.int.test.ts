import {
  AttachVolumeCommand,
  DeleteSnapshotCommand,
  DeleteVolumeCommand,
  DetachVolumeCommand,
  StartInstancesCommand,
  StopInstancesCommand,
} from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { byId, disksOf } from './disks.js';
import { loginOf } from './ssh-probe.js';
import { readConsoleFingerprints, runOverSsh } from './login.js';
import { waitForState, type Place, type RunningInstance } from './place.js';
import { rootOf, rootsOf } from './roots.js';
import { row } from './row.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';
import { eventually, catchRefusal } from './wait.js';

let target: Target;
let place: Place;
usePlace(54, {
  begin: (fixture) => {
    ({ target, place } = fixture);
  },
});
const fixture = () => ({ target, place });
const { replace, ended, described, withAnotherRoot, imageOf, snapshotOf, removeWithRoot } = rootsOf(fixture);
const { volume, attach, attached, available } = disksOf(fixture);

const run = (instance: RunningInstance, command: string) =>
  runOverSsh(target, place, loginOf(instance), command);

const guide = 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/replace-root.html';
const ebs = 'https://docs.aws.amazon.com/ebs/latest/userguide';

row(
  'a root volume is restored from its snapshot with all its contents, including host keys',
  { doc: guide, machines: true },
  async () => {
    const instance = await place.runUp();
    const { InstanceId } = instance;
    const fingerprints = await readConsoleFingerprints(target, InstanceId);
    const identity = 'cat /etc/mine /etc/machine-id';
    await run(instance, 'echo mine | sudo tee /etc/mine; sync');
    const mine = await run(instance, identity);
    const before = await described(InstanceId);
    const SnapshotId = await snapshotOf(rootOf(before));
    await run(instance, 'echo later | sudo tee /etc/mine; sync');
    const ImageId = await imageOf(InstanceId, 'with-later');
    const upgrade = { InstanceId, ImageId, DeleteReplacedRootVolume: true };
    expect(await ended(await replace(upgrade))).toMatchObject({ TaskState: 'succeeded' });
    expect(await ended(await replace({ ...upgrade, ImageId: undefined, SnapshotId }))).toMatchObject({
      TaskState: 'succeeded',
      SnapshotId,
    });
    expect(await runOverSsh(target, place, { ...loginOf(instance), fingerprints }, identity)).toBe(mine);
    const after = await eventually('the last image is shown', async () => {
      const now = await described(InstanceId);
      return now?.ImageId === ImageId ? now : undefined;
    });
    expect(after.LaunchTime).toEqual(before?.LaunchTime);
    await target.ec2.send(new DeleteSnapshotCommand({ SnapshotId }));
  },
);

/**
 * Installs a service that needs a data volume from /etc/fstab. The device timeout is short, because without the volume cloud-init prints
 * the host keys only after it.
 */
const member = `set -e
sudo mkdir -p /var/lib/member
echo 'LABEL=member /var/lib/member ext4 defaults,nofail,x-systemd.device-timeout=10s 0 2' | sudo tee -a /etc/fstab
printf '[Unit]\\nRequiresMountsFor=/var/lib/member\\n[Service]\\nExecStart=/bin/sh -c "cat /var/lib/member/data >/run/served; exec sleep infinity"\\n[Install]\\nWantedBy=multi-user.target\\n' | sudo tee /etc/systemd/system/member.service
sudo systemctl enable member
sync`;

row(
  'after a root volume replacement, /etc/fstab mounts the data volume for the service',
  { doc: `${ebs}/ebs-using-volumes.html`, machines: true },
  async () => {
    const builder = await place.runUp();
    await run(builder, member);
    const ImageId = await imageOf(builder.InstanceId, 'member');
    const script = '#!/bin/sh\necho made >/etc/by-user-data\n';
    const instance = await place.runUp({ ImageId, UserData: Buffer.from(script).toString('base64') });
    const data = await volume();
    await attach(data, instance.InstanceId, '/dev/sdf');
    await attached(data);
    await run(
      instance,
      `sudo mkfs.ext4 -q -L member ${byId(data)} && sudo mount ${byId(data)} /mnt && echo precious | sudo tee /mnt/data && sudo umount /mnt`,
    );
    const task = await replace({
      InstanceId: instance.InstanceId,
      ImageId,
      DeleteReplacedRootVolume: true,
    });
    expect(await ended(task)).toMatchObject({ TaskState: 'succeeded' });
    await eventually('the service has its data, and user data ran', async () => {
      const said = await run(instance, 'cat /run/served /etc/by-user-data 2>&1').catch(() => '');
      return said === 'precious\nmade\n' ? true : undefined;
    });
  },
);

row(
  'a former root volume can be reattached to a stopped instance, and a running one cannot detach its root',
  { doc: `${ebs}/ebs-detaching-volume.html` },
  async () => {
    const { InstanceId } = await place.runUp();
    const before = await described(InstanceId);
    const [VolumeId, Device] = [rootOf(before), before?.RootDeviceName ?? ''];
    expect(await catchRefusal(target.ec2.send(new DetachVolumeCommand({ VolumeId })))).toBe(
      'OperationNotPermitted',
    );
    await ended(await replace({ InstanceId }));
    const now = rootOf(await withAnotherRoot(InstanceId, VolumeId));
    await target.ec2.send(new StopInstancesCommand({ InstanceIds: [InstanceId] }));
    await waitForState(target, InstanceId, 'stopped');
    await target.ec2.send(new DetachVolumeCommand({ VolumeId: now }));
    await available(now);
    const start = new StartInstancesCommand({ InstanceIds: [InstanceId] });
    expect(await catchRefusal(target.ec2.send(start))).toBe('InvalidParameterValue');
    await target.ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device }));
    await attached(VolumeId);
    await target.ec2.send(start);
    await waitForState(target, InstanceId, 'running');
    expect(rootOf(await described(InstanceId))).toBe(VolumeId);
    await target.ec2.send(new DeleteVolumeCommand({ VolumeId: now }));
    await removeWithRoot(InstanceId);
  },
);

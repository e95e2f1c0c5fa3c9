import {
  AttachVolumeCommand,
  CreateImageCommand,
  CreateVolumeCommand,
  DeleteVolumeCommand,
  DescribeImagesCommand,
  DescribeReplaceRootVolumeTasksCommand,
  DescribeVolumesCommand,
  StopInstancesCommand,
} from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { loginOf } from './ssh-probe.js';
import { runOverSsh } from './login.js';
import { waitForState, type Place, type RunningInstance } from './place.js';
import { rootOf, rootsOf } from './roots.js';
import { api, row } from './row.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';
import { eventually, catchRefusal } from './wait.js';

let target: Target;
let place: Place;
usePlace(60, {
  begin: (fixture) => {
    ({ target, place } = fixture);
  },
});
const { replace, ended, described, withAnotherRoot, imageOf, statusIs, removeWithRoot } = rootsOf(() => ({
  target,
  place,
}));

const run = (instance: RunningInstance, command: string) =>
  runOverSsh(target, place, loginOf(instance), command);

const guide = 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/replace-root.html';

async function volume(VolumeId: string) {
  return (await target.ec2.send(new DescribeVolumesCommand({ VolumeIds: [VolumeId] }))).Volumes?.[0];
}

async function dataVolume(instance: RunningInstance): Promise<string> {
  const { VolumeId = '' } = await target.ec2.send(
    new CreateVolumeCommand({
      AvailabilityZone: place.zone,
      Size: 1,
      VolumeType: 'gp3',
      TagSpecifications: [{ ResourceType: 'volume', Tags: [{ Key: 'conformance', Value: 'data' }] }],
    }),
  );
  const is = (wanted: string) =>
    eventually(`${VolumeId} ${wanted}`, async () => {
      const { Volumes } = await target.ec2.send(new DescribeVolumesCommand({ VolumeIds: [VolumeId] }));
      return (Volumes?.[0]?.Attachments?.[0]?.State ?? Volumes?.[0]?.State) === wanted ? true : undefined;
    });
  await is('available');
  const { InstanceId } = instance;
  await target.ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/sdf' }));
  await is('attached');
  return VolumeId;
}

row(
  'an instance gets a root volume from another image and keeps its id, addresses, interface and data',
  { doc: guide, machines: true },
  async () => {
    const instance = await place.runUp();
    const volumeId = await dataVolume(instance);
    const device = `/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${volumeId.replace('-', '')}`;
    const builder = await place.runUp();
    await run(builder, 'echo new | sudo tee /etc/release-of-the-test; sync');
    const imageId = await imageOf(builder.InstanceId, 'root-v2');
    await run(
      instance,
      `echo gone | sudo tee /etc/only-on-the-old-root; printf kept | sudo tee ${device}; sync`,
    );
    const before = await described(instance.InstanceId);
    const task = await replace({
      InstanceId: instance.InstanceId,
      ImageId: imageId,
      DeleteReplacedRootVolume: true,
    });
    expect(await ended(task)).toMatchObject({ TaskState: 'succeeded', ImageId: imageId });
    const read = `cat /etc/release-of-the-test; ls /etc/only-on-the-old-root 2>&1 | grep -c 'No such'; sudo head -c 4 ${device}`;
    expect(await eventually('the new root', () => run(instance, read).catch(() => undefined))).toBe(
      'new\n1\nkept',
    );
    const after = await eventually('the new image is shown', async () => {
      const now = await described(instance.InstanceId);
      return now?.ImageId === imageId ? now : undefined;
    });
    expect(after).toMatchObject({
      State: { Name: 'running' },
      PrivateIpAddress: before?.PrivateIpAddress,
      PublicIpAddress: before?.PublicIpAddress,
      PrivateDnsName: before?.PrivateDnsName,
    });
    expect(after.NetworkInterfaces?.[0]?.MacAddress).toBe(before?.NetworkInterfaces?.[0]?.MacAddress);
    expect(rootOf(after)).not.toBe(rootOf(before));
    expect(
      await eventually('the old root is deleted', async () => {
        const outcome = await catchRefusal(volume(rootOf(before)));
        return outcome === 'no error' ? undefined : outcome;
      }),
    ).toBe('InvalidVolume.NotFound');
  },
);

row(
  'an instance gets a root volume from its own snapshot, and the replaced volume is kept',
  { doc: guide },
  async () => {
    const { InstanceId } = await place.runUp();
    const image = await imageOf(InstanceId, 'root-then');
    const { Images } = await target.ec2.send(new DescribeImagesCommand({ ImageIds: [image] }));
    const SnapshotId = Images?.[0]?.BlockDeviceMappings?.[0]?.Ebs?.SnapshotId ?? '';
    const before = await described(InstanceId);
    const task = await replace({ InstanceId, SnapshotId, DeleteReplacedRootVolume: false });
    expect(await ended(task)).toMatchObject({ TaskState: 'succeeded', SnapshotId });
    const after = await withAnotherRoot(InstanceId, rootOf(before));
    expect(after.ImageId).toBe(before?.ImageId);
    expect((await volume(rootOf(after)))?.SnapshotId).toBe(SnapshotId);
    const replaced = rootOf(before);
    await eventually('the replaced root is detached', async () => {
      const now = await volume(replaced);
      return now?.State === 'available' && now.Attachments?.length === 0 ? true : undefined;
    });
    // Delete the replaced volume explicitly. Automatic cleanup covers only resources that the test's client created.
    await target.ec2.send(new DeleteVolumeCommand({ VolumeId: replaced }));
  },
);

row(
  'without an image the root volume is restored to its launch state',
  { doc: guide, machines: true },
  async () => {
    const instance = await place.runUp();
    await run(instance, 'echo spoilt | sudo tee /etc/spoilt');
    expect(await ended(await replace({ InstanceId: instance.InstanceId }))).toMatchObject({
      TaskState: 'succeeded',
    });
    const read = 'ls /etc/spoilt 2>&1 | grep -c "No such"';
    expect(await eventually('the root', () => run(instance, read).catch(() => undefined))).toBe('1\n');
  },
);

row(
  'an unbootable root volume is still attached, and the old one can be restored',
  { doc: guide, machines: true },
  async () => {
    const instance = await place.runUp();
    const { InstanceId } = instance;
    const broken = await place.runUp();
    await run(broken, 'sudo rm /lib/systemd/systemd; sync');
    const { ImageId = '' } = await target.ec2.send(
      new CreateImageCommand({ InstanceId: broken.InstanceId, Name: 'broken', NoReboot: true }),
    );
    await eventually(`${ImageId} available`, async () => {
      const { Images } = await target.ec2.send(new DescribeImagesCommand({ ImageIds: [ImageId] }));
      return Images?.[0]?.State === 'available' ? true : undefined;
    });
    await run(instance, 'echo mine | sudo tee /etc/mine');
    const before = await described(InstanceId);
    expect(await ended(await replace({ InstanceId, ImageId }))).toMatchObject({ TaskState: 'succeeded' });
    await statusIs(InstanceId, 'impaired');
    expect((await withAnotherRoot(InstanceId, rootOf(before))).State?.Name).toBe('running');
    const back = await replace({ InstanceId, VolumeId: rootOf(before), DeleteReplacedRootVolume: true });
    expect(await ended(back)).toMatchObject({ TaskState: 'succeeded' });
    await statusIs(InstanceId, 'ok');
    await removeWithRoot(InstanceId);
  },
);

row(
  'root volume replacement needs a running instance and an existing image, and is idempotent',
  { doc: api('CreateReplaceRootVolumeTask') },
  async () => {
    const { InstanceId } = await place.runUp();
    expect(await catchRefusal(replace({ InstanceId, ImageId: 'ami-0123456789abcdef0' }))).toBe(
      'InvalidAMIID.NotFound',
    );
    expect(await catchRefusal(replace({ InstanceId: 'i-0123456789abcdef0' }))).toBe(
      'InvalidInstanceID.NotFound',
    );
    const once = { InstanceId, ImageId: target.imageId, ClientToken: `token-${InstanceId}` };
    const [first, second] = [await replace(once), await replace(once)];
    expect(first?.ReplaceRootVolumeTaskId).toMatch(/^replacevol-[0-9a-f]{17}$/);
    expect(second?.ReplaceRootVolumeTaskId).toBe(first?.ReplaceRootVolumeTaskId);
    await ended(first);
    const found = await target.ec2.send(
      new DescribeReplaceRootVolumeTasksCommand({ Filters: [{ Name: 'instance-id', Values: [InstanceId] }] }),
    );
    expect(found.ReplaceRootVolumeTasks).toHaveLength(1);
    await target.ec2.send(new StopInstancesCommand({ InstanceIds: [InstanceId] }));
    await waitForState(target, InstanceId, 'stopped');
    expect(await catchRefusal(replace({ InstanceId }))).toBe('IncorrectInstanceState');
  },
);

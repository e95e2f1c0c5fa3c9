import {
  CopySnapshotCommand,
  CreateImageCommand,
  CreateSnapshotCommand,
  DeleteSnapshotCommand,
  DeregisterImageCommand,
  DescribeImageAttributeCommand,
  DescribeImagesCommand,
  DescribeSnapshotsCommand,
  RegisterImageCommand,
  StopInstancesCommand,
  type Image,
} from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { bootOf, waitForNextBoot } from './boots.js';
import { disksOf } from './disks.js';
import { runOverSsh } from './login.js';
import { waitForState, type Place, type RunningInstance } from './place.js';
import { api, row } from './row.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';
import { eventually, catchRefusal } from './wait.js';

let target: Target;
let place: Place;
let source: RunningInstance;
let names = 0;
usePlace(94, {
  begin: async (fixture) => {
    ({ target, place } = fixture);
    source = await place.runUp();
  },
});

const unique = (name: string) => `${name}-${Date.now()}-${(names += 1)}`;
async function create(Name: string, InstanceId: string): Promise<string> {
  const { ImageId = '' } = await target.ec2.send(
    new CreateImageCommand({
      Name,
      InstanceId,
      TagSpecifications: [{ ResourceType: 'image', Tags: [{ Key: 'conformance', Value: Name }] }],
    }),
  );
  return ImageId;
}
const available = (id: string): Promise<Image> =>
  eventually(`${id} available`, async () => {
    const image = (await target.ec2.send(new DescribeImagesCommand({ ImageIds: [id] }))).Images?.[0];
    return image?.State === 'available' ? image : undefined;
  });

row(
  'a duplicate image name is refused',
  { doc: 'https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html' },
  async () => {
    const name = unique('twice');
    const id = await create(name, source.InstanceId);
    expect(await catchRefusal(create(name, source.InstanceId))).toBe('InvalidAMIName.Duplicate');
    await available(id);
  },
);

row(
  'an image is found by owner, tag, state and name, and has a snapshot that cannot be deleted while it is registered',
  {
    doc: api('DescribeImages'),
    why: 'the local cloud implements images itself, and releases select their images with these filters',
  },
  async () => {
    const name = unique('found');
    const id = await create(name, source.InstanceId);
    const image = await available(id);
    const found = await eventually('the image by filters', async () => {
      const { Images } = await target.ec2.send(
        new DescribeImagesCommand({
          Owners: ['self'],
          Filters: [
            { Name: 'name', Values: [`${name.slice(0, -3)}*`] },
            { Name: 'state', Values: ['available'] },
            { Name: 'tag:conformance', Values: [name] },
          ],
        }),
      );
      return Images?.length === 1 ? Images : undefined;
    });
    expect(found.map((i) => i.ImageId)).toEqual([id]);
    const SnapshotId = image.BlockDeviceMappings?.[0]?.Ebs?.SnapshotId ?? '';
    expect(await catchRefusal(target.ec2.send(new DeleteSnapshotCommand({ SnapshotId })))).toBe(
      'InvalidSnapshot.InUse',
    );
    await target.ec2.send(new DeregisterImageCommand({ ImageId: id }));
    expect(await catchRefusal(target.ec2.send(new DeleteSnapshotCommand({ SnapshotId })))).toBe('no error');
  },
);

row('a new image has no launch permissions', { doc: api('DescribeImageAttribute') }, async () => {
  const ImageId = await create(unique('private'), source.InstanceId);
  await available(ImageId);
  const { LaunchPermissions = [] } = await target.ec2.send(
    new DescribeImageAttributeCommand({ ImageId, Attribute: 'launchPermission' }),
  );
  expect(LaunchPermissions).toEqual([]);
});

row('a deregistered image cannot be launched', { doc: api('DeregisterImage') }, async () => {
  const id = await create(unique('gone'), source.InstanceId);
  await available(id);
  await target.ec2.send(new DeregisterImageCommand({ ImageId: id }));
  const launch = () => catchRefusal(place.run({ ImageId: id }));
  const error = await eventually('the launch is refused', async () => {
    const name = await launch();
    return name === 'no error' ? undefined : name;
  });
  expect(error).toMatch(/^InvalidAMIID\.(NotFound|Unavailable)$/);
});

row(
  'an image registered from a root snapshot launches',
  { doc: api('RegisterImage'), why: 'the local cloud implements images itself' },
  async () => {
    const image = await available(await create(unique('original'), source.InstanceId));
    const Ebs = { SnapshotId: image.BlockDeviceMappings?.[0]?.Ebs?.SnapshotId ?? '' };
    const DeviceName = image.RootDeviceName ?? '';
    const { ImageId = '' } = await target.ec2.send(
      new RegisterImageCommand({
        Name: unique('registered'),
        RootDeviceName: DeviceName,
        BlockDeviceMappings: [{ DeviceName, Ebs }],
        VirtualizationType: 'hvm',
        Architecture: 'x86_64',
        // EC2 refuses to launch ENA-only instance types such as T3 without this flag.
        EnaSupport: true,
      }),
    );
    await available(ImageId);
    const { InstanceId = '' } = await place.run({ ImageId });
    await waitForState(target, InstanceId, 'running');
  },
);

row(
  'an image created from a stopped instance has its files, except deleted ones',
  { doc: 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/creating-an-ami-ebs.html', machines: true },
  async () => {
    const instance = await place.runUp();
    const loginAddress = { instanceId: instance.InstanceId };
    await runOverSsh(
      target,
      place,
      loginAddress,
      'echo kept | sudo tee /etc/kept; echo secret | sudo tee /etc/deleted; sudo rm /etc/deleted; sync',
    );
    await target.ec2.send(new StopInstancesCommand({ InstanceIds: [instance.InstanceId] }));
    await waitForState(target, instance.InstanceId, 'stopped');
    const id = await create(unique('from-stopped'), instance.InstanceId);
    await available(id);
    const next = await place.runUp({ ImageId: id });
    const there = { instanceId: next.InstanceId };
    expect(await runOverSsh(target, place, there, 'cat /etc/kept; test -e /etc/deleted; echo $?')).toBe(
      'kept\n1\n',
    );
  },
);

row(
  'an image created from a running instance has its files, except deleted ones',
  { doc: api('CreateImage'), machines: true },
  async () => {
    const instance = await place.runUp();
    const loginAddress = { instanceId: instance.InstanceId };
    // Delete one file that came from the source image and one that was created on the instance. Neither may appear in the new image.
    const change =
      'echo kept | sudo tee /etc/kept; echo secret | sudo tee /etc/deleted; sudo rm /etc/deleted /etc/debian_version; sync';
    await runOverSsh(target, place, loginAddress, change);
    const id = await create(unique('from-running-files'), instance.InstanceId);
    await available(id);
    const next = await place.runUp({ ImageId: id });
    const there = { instanceId: next.InstanceId };
    const observation = 'cat /etc/kept; ls /etc/deleted /etc/debian_version 2>/dev/null | wc -l';
    expect(await runOverSsh(target, place, there, observation)).toBe('kept\n0\n');
  },
);

row(
  'creating an image from a running instance reboots it',
  { doc: api('CreateImage'), machines: true },
  async () => {
    const instance = await place.runUp();
    const machine = { target, place, instanceId: instance.InstanceId };
    const before = await bootOf(machine);
    await available(await create(unique('from-running'), instance.InstanceId));
    expect(await waitForNextBoot(machine, before)).not.toBe(before);
  },
);

const { volume, completed } = disksOf(() => ({ target, place }));

row(
  "a snapshot's copy is pending at first, stays encrypted, and has neither the original's tags nor its volume",
  { doc: 'https://docs.aws.amazon.com/ebs/latest/userguide/ebs-copy-snapshot.html' },
  async () => {
    const { ec2, region: SourceRegion } = target;
    const [VolumeId, tag] = [await volume(), { Key: 'team', Value: 'payments' }];
    const { SnapshotId: SourceSnapshotId = '' } = await ec2.send(
      new CreateSnapshotCommand({ VolumeId, TagSpecifications: [{ ResourceType: 'snapshot', Tags: [tag] }] }),
    );
    await completed(SourceSnapshotId);
    const { SnapshotId = '' } = await ec2.send(new CopySnapshotCommand({ SourceRegion, SourceSnapshotId }));
    const first = await eventually(`${SnapshotId} listed`, async () => {
      const { Snapshots } = await ec2.send(new DescribeSnapshotsCommand({ SnapshotIds: [SnapshotId] }));
      return Snapshots?.[0];
    });
    expect(first.State).toBe('pending');
    const copy = await completed(SnapshotId);
    expect(copy).toMatchObject({ Encrypted: true, VolumeSize: 1 });
    expect(copy.VolumeId).not.toBe(VolumeId);
    expect(copy.Tags ?? []).not.toContainEqual(tag);
  },
);

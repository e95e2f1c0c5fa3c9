import { expect, test } from 'vitest';
import { paperCloud, type PaperCloud } from '../testing/paper-cloud.js';

const text = (value: unknown): string => (typeof value === 'string' ? value : '');

/** Creates a volume and returns the id of a completed snapshot of it. */
async function snapshotted(cloud: PaperCloud): Promise<string> {
  const volume = await cloud.call('CreateVolume', 'AvailabilityZone=us-east-1a&Size=1');
  await cloud.clock.advance(1000);
  const snapshot = await cloud.call('CreateSnapshot', `VolumeId=${text(volume['volumeId'])}`);
  await cloud.clock.advance(1000);
  return text(snapshot['snapshotId']);
}

async function imageOf(cloud: PaperCloud, name: string, ...devices: readonly string[]): Promise<string> {
  const root = cloud.context.store.snapshots.all().find(({ content }) => content.kind === 'root')?.id ?? '';
  const mapped = [root, ...devices].map(
    (id, index) =>
      `BlockDeviceMapping.${index + 1}.DeviceName=/dev/xvd${'afg'.charAt(index)}&` +
      `BlockDeviceMapping.${index + 1}.Ebs.SnapshotId=${id}`,
  );
  const query = [`Name=${name}`, 'RootDeviceName=/dev/xvda', 'Architecture=x86_64', ...mapped].join('&');
  const { imageId } = await cloud.call('RegisterImage', `${query}&VirtualizationType=hvm`);
  return text(imageId);
}

test('a snapshot is listed with its tags while it is copied, and has failed if the copy does', async () => {
  const cloud = await paperCloud({ staleReads: 'off' });
  const volume = await cloud.call('CreateVolume', 'AvailabilityZone=us-east-1a&Size=1');
  await cloud.clock.advance(1000);
  const copy = Promise.withResolvers<undefined>();
  cloud.host.volumes.snapshot = () => copy.promise;
  const tag =
    'TagSpecification.1.ResourceType=snapshot&TagSpecification.1.Tag.1.Key=plan&TagSpecification.1.Tag.1.Value=a';
  const created = cloud.refusal('CreateSnapshot', `VolumeId=${text(volume['volumeId'])}&${tag}`);
  const list = async () => {
    await cloud.clock.advance(20_000);
    return JSON.stringify(await cloud.call('DescribeSnapshots', 'Filter.1.Name=tag:plan&Filter.1.Value.1=a'));
  };
  expect(await list()).toContain('"status":"pending"');
  copy.reject(new Error('no room'));
  expect(await created).toContain('no room');
  expect(await list()).toContain('"status":"error"');
});

test('DeleteAssociatedSnapshots deletes no snapshot that another image is launched from', async () => {
  const cloud = await paperCloud();
  const instance = await cloud.launch();
  await cloud.clock.advance(1000);
  await cloud.call('CreateImage', `InstanceId=${instance}&Name=root`);
  await cloud.clock.advance(1000);
  const [shared, own] = [await snapshotted(cloud), await snapshotted(cloud)];
  const first = await imageOf(cloud, 'first', shared, own);
  const second = await imageOf(cloud, 'second', shared);
  const answer = await cloud.call('DeregisterImage', `ImageId=${first}&DeleteAssociatedSnapshots=true`);
  const root = cloud.context.store.snapshots.all().find(({ content }) => content.kind === 'root')?.id;
  expect(answer['deleteSnapshotResultSet']).toEqual({
    item: [
      { snapshotId: root, returnCode: 'skipped' },
      { snapshotId: shared, returnCode: 'skipped' },
      { snapshotId: own, returnCode: 'success' },
    ],
  });
  expect(cloud.context.store.snapshots.get(shared)).toBeDefined();
  expect(cloud.context.store.snapshots.get(own)).toBeUndefined();
  const last = await cloud.call('DeregisterImage', `ImageId=${second}&DeleteAssociatedSnapshots=true`);
  expect(last['deleteSnapshotResultSet']).toMatchObject({ item: [{}, { returnCode: 'success' }] });
});

test('a snapshot of a launch’s volume waits until the machine has it', async () => {
  const cloud = await paperCloud();
  const release = cloud.host.hold('start');
  const query = 'BlockDeviceMapping.1.DeviceName=/dev/sdf&BlockDeviceMapping.1.Ebs.VolumeSize=1';
  const id = await cloud.launch(query);
  const volume = cloud.context.store.volumes.all().find(({ kind }) => kind === 'data');
  const snapshot = cloud.call('CreateSnapshot', `VolumeId=${volume?.id ?? ''}`);
  await cloud.clock.advance(1000);
  expect(cloud.context.store.instances.get(id)?.state).toBe('pending');
  release();
  expect(await snapshot).toMatchObject({ volumeId: volume?.id, status: 'pending' });
});

test('a snapshot does not wait for a machine that is shutting down', async () => {
  const cloud = await paperCloud();
  const id = await cloud.launch(
    'BlockDeviceMapping.1.DeviceName=/dev/sdf&BlockDeviceMapping.1.Ebs.VolumeSize=1',
  );
  await cloud.clock.advance(1000);
  const release = cloud.host.hold('stop');
  await cloud.call('StopInstances', `InstanceId.1=${id}`);
  const volume = cloud.context.store.volumes.all().find(({ kind }) => kind === 'data');
  expect(await cloud.call('CreateSnapshot', `VolumeId=${volume?.id ?? ''}`)).toMatchObject({
    status: 'pending',
  });
  release();
});

test('a slow snapshot stays pending, and its progress grows', async () => {
  const cloud = await paperCloud({ snapshotMs: 100_000 });
  await snapshotted(cloud);
  const described = async (afterMs: number) => {
    await cloud.clock.advance(afterMs);
    return JSON.stringify(await cloud.call('DescribeSnapshots'));
  };
  expect(await described(49_000)).toMatch(/"pending".*"50%"/);
  expect(await described(50_000).then(() => described(1_000))).toMatch(/"completed".*"100%"/);
});

test('an empty NoDevice suppresses a device', async () => {
  const cloud = await paperCloud();
  await cloud.launch('BlockDeviceMapping.1.DeviceName=/dev/sdf&BlockDeviceMapping.1.NoDevice=');
  expect(cloud.context.store.volumes.all().map(({ kind }) => kind)).toEqual(['root']);
});

test.each([
  ['the default rate', '', 128_000],
  ['a provisioned rate', '&VolumeInitializationRate=128', 8_000],
])('a volume is throttled until it has loaded its snapshot at %s', async (_, rate, wholeMs) => {
  const cloud = await paperCloud({ lazyLoadMiBps: 8, staleReads: 'off' });
  const limits: unknown[] = [];
  cloud.host.disturb.slow = (_id, limit) => Promise.resolve(void limits.push(limit));
  const volume = await cloud.call(
    'CreateVolume',
    `AvailabilityZone=us-east-1a&SnapshotId=${await snapshotted(cloud)}${rate}`,
  );
  const described = async (afterMs: number) => {
    await cloud.clock.advance(afterMs);
    return JSON.stringify(await cloud.call('DescribeVolumeStatus', `VolumeId.1=${text(volume['volumeId'])}`));
  };
  expect(await described(0)).toMatch(/"initializing".*"progress":0/);
  expect(await described(wholeMs / 2)).toMatch(/"initializing".*"progress":50/);
  expect(limits).toEqual([{ bytesPerSecond: 8 * 2 ** 20 }]);
  expect(await described(wholeMs / 2)).toMatch(/"completed".*"progress":100/);
  expect(limits.slice(1)).toEqual([undefined]);
});

test('the launch permissions of an image name the accounts that it is shared with', async () => {
  const cloud = await paperCloud();
  const instance = await cloud.launch();
  await cloud.clock.advance(1000);
  const { imageId } = await cloud.call('CreateImage', `InstanceId=${instance}&Name=root`);
  await cloud.clock.advance(1000);
  const image = `ImageId=${text(imageId)}`;
  const query = `${image}&Attribute=launchPermission`;
  await cloud.call('ModifyImageAttribute', `${image}&LaunchPermission.Add.1.UserId=210987654321`);
  expect(await cloud.call('DescribeImageAttribute', query)).toEqual({
    imageId,
    launchPermission: { item: [{ userId: '210987654321' }] },
  });
  await cloud.call('DeregisterImage', image);
  expect(await cloud.refusal('DescribeImageAttribute', query)).toBe('InvalidAMIID.NotFound');
});

import { expect, test } from 'vitest';
import { baseImageId } from '../base-image.js';
import { rootOf } from '../model/store.js';
import type { Volume } from '../model/volume.js';
import { paperCloud, type PaperCloud } from '../testing/paper-cloud.js';

const text = (value: unknown): string => (typeof value === 'string' ? value : '');

/** Creates a cloud with one running instance, and helpers to inspect its root volume. */
async function withInstance() {
  const cloud = await paperCloud();
  const id = await cloud.launch();
  await cloud.clock.advance(1000);
  const { store } = cloud.context;
  return {
    cloud,
    id,
    root: () => rootOf(store, id),
    instance: () => store.instances.get(id),
    replace: (query = '') => replaced(cloud, id, query),
  };
}

/** Replaces an instance's root volume and returns the task's resulting state. */
async function replaced(cloud: PaperCloud, id: string, query: string): Promise<string | undefined> {
  await cloud.call('CreateReplaceRootVolumeTask', `InstanceId=${id}&${query}`);
  await cloud.clock.advance(1000);
  return cloud.context.store.rootTasks.all().at(-1)?.state;
}

async function snapshotOf(cloud: PaperCloud, volume: Volume | undefined): Promise<string> {
  const { snapshotId } = await cloud.call('CreateSnapshot', `VolumeId=${volume?.id ?? ''}`);
  await cloud.clock.advance(1000);
  return text(snapshotId);
}

const statusOf = async (cloud: PaperCloud, id: string): Promise<unknown> => {
  const answer = await cloud.call('DescribeInstanceStatus', `InstanceId.1=${id}`);
  const [status] = (answer['instanceStatusSet'] as { item: { instanceStatus: { status: string } }[] }).item;
  return status?.instanceStatus.status;
};

test('a root comes back from its snapshot, and the instance shows the image that it had', async () => {
  const { cloud, id, root, instance, replace } = await withInstance();
  const first = root();
  const snapshot = await snapshotOf(cloud, first);
  expect(await replace(`ImageId=${baseImageId}`)).toBe('succeeded');
  expect(cloud.host.machineById.get(id)?.spec).toMatchObject({ keepsMachineId: false });
  expect(await replace(`SnapshotId=${snapshot}`)).toBe('succeeded');
  const content = cloud.context.store.snapshots.get(snapshot)?.content;
  expect(cloud.host.machineById.get(id)?.spec).toMatchObject({
    imageId: content?.kind === 'root' ? content.hostImageId : 'none',
    keepsMachineId: true,
  });
  expect(root()).toMatchObject({ snapshotId: snapshot, sizeGiB: first?.sizeGiB, state: 'in-use' });
  expect(instance()).toMatchObject({ imageId: baseImageId, state: 'running' });
});

test("without an image, the new root comes from the current root's source snapshot", async () => {
  const { cloud, id, root, replace } = await withInstance();
  const snapshot = await snapshotOf(cloud, root());
  await replace(`SnapshotId=${snapshot}`);
  await replace();
  const content = cloud.context.store.snapshots.get(snapshot)?.content;
  expect(content).toMatchObject({ hostImageId: cloud.host.machineById.get(id)?.spec.imageId });
  expect(root()?.snapshotId).toBe(snapshot);
});

test('only snapshots of an instance’s own roots become its root', async () => {
  const { cloud, id, root } = await withInstance();
  const other = await cloud.launch();
  await cloud.clock.advance(1000);
  const foreign = await snapshotOf(cloud, rootOf(cloud.context.store, other));
  const replace = (query: string) =>
    cloud.refusal('CreateReplaceRootVolumeTask', `InstanceId=${id}&${query}`);
  expect(await replace(`SnapshotId=${foreign}`)).toBe('InvalidParameterValue');
  const own = await snapshotOf(cloud, root());
  expect(await replace(`SnapshotId=${own}&ImageId=${baseImageId}`)).toBe('InvalidParameterCombination');
  expect(await replace(`SnapshotId=${own}`)).toBe('');
});

test('an image of another architecture is refused as a root', async () => {
  const { cloud, id, root } = await withInstance();
  const own = await snapshotOf(cloud, root());
  const mapped = `BlockDeviceMapping.1.DeviceName=/dev/xvda&BlockDeviceMapping.1.Ebs.SnapshotId=${own}`;
  const { imageId } = await cloud.call(
    'RegisterImage',
    `Name=arm&Architecture=arm64&RootDeviceName=/dev/xvda&${mapped}`,
  );
  await cloud.clock.advance(60_000);
  const asked = `InstanceId=${id}&ImageId=${imageId as string}`;
  expect(await cloud.refusal('CreateReplaceRootVolumeTask', asked)).toBe('InvalidParameterValue');
});

test('the replaced root is kept with its files, and is the root again when its volume is named', async () => {
  const { cloud, id, root, replace } = await withInstance();
  const first = root();
  await replace(`ImageId=${baseImageId}`);
  const kept = cloud.context.store.volumes.get(first?.id ?? '');
  expect(kept).toMatchObject({ state: 'available', hostImageId: expect.any(String) as string });
  expect(cloud.host.imageIds).toContain(kept?.hostImageId);
  expect(await replace(`VolumeId=${first?.id ?? ''}&DeleteReplacedRootVolume=true`)).toBe('succeeded');
  expect(root()).toMatchObject({ id: first?.id, attachment: { deleteOnTermination: false } });
  expect(cloud.host.machineById.get(id)?.spec.imageId).toBe(kept?.hostImageId);
  expect(cloud.host.imageIds).not.toContain(kept?.hostImageId);
  expect(cloud.context.store.volumes.all()).toHaveLength(1);
});

test('a root may be a volume made beforehand from an image’s snapshot, with its own tags', async () => {
  const { cloud, id, root, instance, replace } = await withInstance();
  const builder = await cloud.launch();
  await cloud.clock.advance(1000);
  await cloud.call('CreateImage', `InstanceId=${builder}&Name=next`);
  await cloud.clock.advance(1000);
  const image = cloud.context.store.images.all().find(({ name }) => name === 'next');
  const query = `AvailabilityZone=us-east-1a&SnapshotId=${image?.devices[0]?.snapshotId ?? ''}&Size=20`;
  const tags =
    'TagSpecification.1.ResourceType=volume&TagSpecification.1.Tag.1.Key=a&TagSpecification.1.Tag.1.Value=b';
  const { volumeId } = await cloud.call('CreateVolume', `${query}&${tags}`);
  await cloud.clock.advance(1000);
  expect(await replace(`VolumeId=${text(volumeId)}`)).toBe('succeeded');
  expect(root()).toMatchObject({ id: volumeId, sizeGiB: 20 });
  expect(cloud.context.store.tags.get(text(volumeId))).toEqual({ a: 'b' });
  expect(instance()?.imageId).toBe(baseImageId);
  expect(cloud.host.machineById.get(id)?.spec.imageId).toBe(image?.id);
  expect(cloud.host.imageIds).toContain(image?.id);
});

test('a snapshot of a kept root outlives it', async () => {
  const { cloud, root, replace } = await withInstance();
  const first = root();
  await replace(`ImageId=${baseImageId}`);
  const snapshot = await snapshotOf(cloud, first);
  await cloud.call('DeleteVolume', `VolumeId=${first?.id ?? ''}`);
  await cloud.clock.advance(1000);
  expect(await replace(`SnapshotId=${snapshot}`)).toBe('succeeded');
  const hostImages = () => [...cloud.host.imageIds].filter((image) => image !== baseImageId).length;
  const before = hostImages();
  await cloud.call('DeleteSnapshot', `SnapshotId=${snapshot}`);
  await cloud.clock.advance(1000);
  expect(hostImages()).toBe(before - 1);
});

test('a replacement that fails leaves the instance on its root, booted anew', async () => {
  const { cloud, id, root, replace } = await withInstance();
  cloud.context.faults.add({ kind: 'root-replacement', outcome: 'failed', count: 1 });
  const before = root();
  expect(await replace(`ImageId=${baseImageId}`)).toBe('failed');
  expect(root()).toEqual(before);
  expect(cloud.host.machineById.get(id)?.boots).toBe(2);
  expect(cloud.context.store.volumes.all()).toHaveLength(1);
  expect(await replace(`ImageId=${baseImageId}`)).toBe('succeeded');
});

test('an instance that lost its root gets one back while it is stopped, and starts', async () => {
  const { cloud, id, root, instance, replace } = await withInstance();
  cloud.context.faults.add({ kind: 'root-replacement', outcome: 'failed-detached' });
  const old = root();
  expect(await replace(`ImageId=${baseImageId}`)).toBe('failed-detached');
  expect([root(), instance()?.state, await statusOf(cloud, id)]).toEqual([undefined, 'running', 'impaired']);
  expect(cloud.context.store.volumes.get(old?.id ?? '')?.state).toBe('available');
  expect(await cloud.refusal('CreateReplaceRootVolumeTask', `InstanceId=${id}`)).toBe(
    'InvalidParameterValue',
  );
  const attach = `VolumeId=${old?.id ?? ''}&InstanceId=${id}&Device=/dev/xvda`;
  expect(await cloud.refusal('AttachVolume', attach)).toBe('IncorrectState');
  await cloud.call('StopInstances', `InstanceId.1=${id}`);
  await cloud.clock.advance(1000);
  expect(await cloud.refusal('StartInstances', `InstanceId.1=${id}`)).toBe('InvalidParameterValue');
  await cloud.call('AttachVolume', attach);
  await cloud.clock.advance(1000);
  expect(root()).toMatchObject({ id: old?.id, state: 'in-use', attachment: { state: 'attached' } });
  await cloud.call('StartInstances', `InstanceId.1=${id}`);
  await cloud.clock.advance(1000);
  expect([instance()?.state, await statusOf(cloud, id)]).toEqual(['running', 'ok']);
});

test('the task succeeds even if the new system does not boot, and another replacement repairs the instance', async () => {
  const { cloud, id, root, instance, replace } = await withInstance();
  cloud.context.faults.add({ kind: 'root-replacement', outcome: 'not-booting', count: 1 });
  const old = root();
  expect(await replace(`ImageId=${baseImageId}`)).toBe('succeeded');
  expect(root()?.id).not.toBe(old?.id);
  cloud.host.shutDownInside(id);
  expect([instance()?.state, await statusOf(cloud, id)]).toEqual(['running', 'impaired']);
  await cloud.call('RebootInstances', `InstanceId.1=${id}`);
  await cloud.clock.advance(1000);
  expect(await statusOf(cloud, id)).toBe('impaired');
  expect(await replace(`VolumeId=${old?.id ?? ''}`)).toBe('succeeded');
  expect([root()?.id, await statusOf(cloud, id)]).toEqual([old?.id, 'ok']);
  expect(cloud.context.work.failures).toEqual([]);
});

test('a task may stay pending, and the instance can be stopped meanwhile', async () => {
  const { cloud, id, instance, replace } = await withInstance();
  const { name } = cloud.context.faults.add({ kind: 'root-replacement', outcome: 'pending' });
  expect(await replace(`ImageId=${baseImageId}`)).toBe('pending');
  await cloud.call('StopInstances', `InstanceId.1=${id}`);
  await cloud.clock.advance(1000);
  expect(instance()?.state).toBe('stopped');
  cloud.context.faults.remove(name);
  await cloud.clock.advance(1000);
  expect(cloud.context.store.rootTasks.all().at(-1)?.state).toBe('failed');
});

test('the root of a stopped instance can be detached, but not that of a running one', async () => {
  const { cloud, id, root } = await withInstance();
  const volume = `VolumeId=${root()?.id ?? ''}`;
  expect(await cloud.refusal('DetachVolume', volume)).toBe('OperationNotPermitted');
  await cloud.call('StopInstances', `InstanceId.1=${id}`);
  await cloud.clock.advance(1000);
  await cloud.call('DetachVolume', volume);
  await cloud.clock.advance(1000);
  expect(root()).toBeUndefined();
  expect(cloud.context.store.volumes.all()[0]?.state).toBe('available');
});

import type { Context } from '../context.js';
import { newId } from '../model/ids.js';
import type { Instance } from '../model/instance.js';
import { volumesOf } from '../model/store.js';
import type { Attachment, Volume } from '../model/volume.js';
import { sticks } from '../faults/effects.js';
import { detached } from '../lifecycle/release.js';
import { attachRoot } from '../launch/root-volume.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { ids, name } from '../protocol/params.js';
import { attachmentXml } from '../views/volume.js';
import { defineAction, type Action } from './action.js';
import { findInstance, findVolume } from './find.js';

/** Names EC2 accepts for Linux: https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/device_naming.html */
const deviceName = /^\/dev\/(sd[a-z][1-9]?[0-9]?|xvd[a-z][a-z]?[1-9]?[0-9]?)$/;

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_AttachVolume.html */
export const attachVolume: Action = defineAction({
  name: 'AttachVolume',
  params: { VolumeId: ids.volume, InstanceId: ids.instance, Device: name(64) },
  check: (context, params) => {
    const volume = findVolume(context, params.VolumeId);
    const instance = findInstance(context, params.InstanceId);
    checkVolume(volume, instance);
    if (volume.kind === 'root') checkRoot(volume, instance, params.Device);
    checkModification(context, volume.id);
    checkDevice(context, instance, params.Device);
  },
  run(context, params) {
    const { VolumeId: volumeId, InstanceId: instanceId, Device: device } = params;
    const attachment = {
      id: newId('vol-attach'),
      instanceId,
      device,
      state: 'attaching' as const,
      attachTime: context.clock.now(),
      deleteOnTermination: false,
    };
    context.store.volumes.change(volumeId, (volume) => ({ ...volume, state: 'in-use', attachment }));
    context.work.queue(instanceId, `attach ${volumeId}`, () => attach(context, volumeId, instanceId));
    return attachmentXml(volumeId, attachment);
  },
});

async function attach(context: Context, volumeId: string, instanceId: string): Promise<void> {
  const { volumes } = context.store;
  const attachment = volumes.get(volumeId)?.attachment;
  // The instance was terminated before this queued job ran, which already detached the volume.
  if (attachment?.instanceId !== instanceId) return;
  if (attachment.state !== 'attaching') return;
  const stuck = sticks(context.faults, 'stuck-attach', { volumeId, instanceId });
  if (stuck !== undefined) {
    // An injected fault holds this attachment. Wait outside the instance's job queue, so that a detach, stop or terminate can still run.
    void stuck.released.then(() => {
      context.work.queue(instanceId, `attach ${volumeId}`, () => complete(context, volumeId, attachment));
    });
    return;
  }
  await complete(context, volumeId, attachment);
}

async function complete(context: Context, volumeId: string, attachment: Attachment): Promise<void> {
  const { volumes } = context.store;
  const { id, instanceId, device } = attachment;
  // Do nothing if this attachment was cancelled while it waited, because the volume may have been attached again since.
  if (volumes.get(volumeId)?.attachment?.id !== id) return;
  try {
    if (volumes.get(volumeId)?.kind === 'root') {
      await attachRoot(context, volumeId, attachment);
      return;
    }
    // Wait for the simulated EC2 delay first, so that the instance does not see the device while the volume is still `attaching`.
    await context.pause(context.latency.attach);
    await context.host.volumes.attach(volumeId, instanceId, device);
    volumes.change(volumeId, (volume) =>
      volume.attachment?.state === 'attaching'
        ? { ...volume, attachment: { ...volume.attachment, state: 'attached' } }
        : volume,
    );
  } catch (cause) {
    volumes.change(volumeId, detached);
    throw cause;
  }
}

function checkVolume(volume: Volume, instance: Instance): void {
  if (volume.attachment !== undefined) {
    throw new ApiError('VolumeInUse', `${volume.id} is already attached to an instance`);
  }
  if (volume.state !== 'available') {
    throw new ApiError('IncorrectState', `The volume '${volume.id}' is not 'available'.`);
  }
  if (!['running', 'stopped'].includes(instance.state)) {
    throw new ApiError('IncorrectState', `Instance '${instance.id}' is not 'running' or 'stopped'.`);
  }
  if (volume.zone !== instance.placement.zone) {
    throw new ApiError(
      'InvalidVolume.ZoneMismatch',
      `The volume '${volume.id}' is not in the same availability zone as instance '${instance.id}'`,
    );
  }
}

/** A local root volume is a file tree, not a block device, so it can only be attached as the root of a stopped instance. */
function checkRoot({ id, hostImageId }: Volume, instance: Instance, device: string): void {
  if (hostImageId === undefined)
    throw unsupported(`attaching ${id}, whose files the host of machines did not keep`);
  if (device !== instance.rootDeviceName) throw unsupported('attaching a root volume beside another one');
  if (instance.state !== 'stopped') {
    throw new ApiError('IncorrectState', `Instance '${instance.id}' is not 'stopped'.`);
  }
}

/** The error text is EC2's: https://github.com/hashicorp/terraform-provider-aws/issues/17547 */
function checkModification({ store }: Context, volumeId: string): void {
  if (store.modifications.get(volumeId)?.state !== 'modifying') return;
  throw new ApiError(
    'OperationNotPermitted',
    `Cannot attach volume ${volumeId} when it is in modification state: MODIFYING`,
  );
}

function checkDevice(context: Context, instance: Instance, device: string): void {
  if (!deviceName.test(device)) {
    throw new ApiError(
      'InvalidParameterValue',
      `Value (${device}) for parameter device is invalid. ${device} is not a valid EBS device name.`,
    );
  }
  // /dev/sdf and /dev/xvdf name the same attachment point.
  const plain = (name: string) => name.replace('/dev/xvd', '/dev/sd');
  const taken = volumesOf(context.store, instance.id).some(
    (volume) => plain(volume.attachment?.device ?? '') === plain(device),
  );
  if (taken) {
    throw new ApiError(
      'InvalidParameterValue',
      `Invalid value '${device}' for unixDevice. Attachment point ${device} is already in use`,
    );
  }
}

import type { Context } from '../context.js';
import { sticks } from '../faults/effects.js';
import { detached } from '../lifecycle/release.js';
import { detachRoot } from '../launch/root-volume.js';
import type { Attachment, Volume } from '../model/volume.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { flag, ids, name } from '../protocol/params.js';
import { attachmentXml } from '../views/volume.js';
import { defineAction, type Action } from './action.js';
import { findInstance, findVolume } from './find.js';

/** The retry interval for detaching a busy device (ms). The detach succeeds once the guest unmounts it. */
const retryMs = 500;

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DetachVolume.html */
export const detachVolume: Action = defineAction({
  name: 'DetachVolume',
  params: {
    VolumeId: ids.volume,
    InstanceId: ids.instance.optional(),
    Device: name(64).optional(),
    Force: flag,
  },
  check: (context, params) => {
    const volume = findVolume(context, params.VolumeId);
    const attachment = attachmentOf(volume);
    if (volume.kind === 'root') checkRoot(context, volume, attachment);
    if (params.InstanceId !== undefined) {
      findInstance(context, params.InstanceId);
      if (attachment.instanceId !== params.InstanceId) {
        throw new ApiError(
          'InvalidAttachment.NotFound',
          `The volume '${params.VolumeId}' is not attached to instance '${params.InstanceId}'.`,
        );
      }
    }
    if (params.Device !== undefined && attachment.device !== params.Device) {
      throw new ApiError(
        'InvalidAttachment.NotFound',
        `The volume '${params.VolumeId}' is not attached to instance '${attachment.instanceId}' as device ${params.Device}`,
      );
    }
  },
  run(context, params) {
    const { VolumeId: volumeId, Force: force = false } = params;
    const volume = findVolume(context, volumeId);
    const attachment: Attachment = { ...attachmentOf(volume), state: 'detaching' };
    context.store.volumes.put(volumeId, { ...volume, attachment });
    context.work.queue(attachment.instanceId, `detach ${volumeId}`, () =>
      detach(context, volumeId, { attachment, force }),
    );
    return attachmentXml(volumeId, attachment);
  },
});

function attachmentOf(volume: Volume): Attachment {
  if (volume.attachment === undefined) {
    throw new ApiError('IncorrectState', `The volume '${volume.id}' is 'available'.`);
  }
  return volume.attachment;
}

/** AWS's rule: "If an EBS volume is the root device of an instance, it can't be detached while the instance is running." */
function checkRoot(context: Context, { id }: Volume, { instanceId }: Attachment): void {
  if (findInstance(context, instanceId).state !== 'stopped') {
    throw new ApiError(
      'OperationNotPermitted',
      `Unable to detach root volume '${id}' from instance '${instanceId}'`,
    );
  }
  if (context.host.images.freeze === undefined)
    throw unsupported('detaching roots, on this host of machines');
}

interface Detachment {
  readonly attachment: Attachment;
  readonly force: boolean;
}

async function detach(context: Context, volumeId: string, { attachment, force }: Detachment): Promise<void> {
  const { volumes } = context.store;
  if (volumes.get(volumeId)?.attachment?.id !== attachment.id) return;
  const { instanceId } = attachment;
  const stuck = force ? undefined : sticks(context.faults, 'stuck-detach', { volumeId, instanceId });
  if (stuck === undefined) {
    await completeDetach(context, volumeId, { attachment, force });
    return;
  }
  // An injected fault holds this detach. Wait outside the instance's job queue, so that a forced detach, stop or terminate can still run.
  void stuck.released.then(() => {
    context.work.queue(instanceId, `detach ${volumeId}`, () =>
      completeDetach(context, volumeId, { attachment, force }),
    );
  });
}

async function completeDetach(
  context: Context,
  volumeId: string,
  { attachment, force }: Detachment,
): Promise<void> {
  const { volumes } = context.store;
  // Do nothing if the volume was force-detached while this detach waited, because it may have been attached again since.
  if (volumes.get(volumeId)?.attachment?.id !== attachment.id) return;
  await context.pause(context.latency.detach);
  const volume = volumes.get(volumeId);
  if (volume?.kind === 'root') {
    await detachRoot(context, volume);
    return;
  }
  const outcome = await context.host.volumes.detach(volumeId, attachment.instanceId, { force });
  if (outcome === 'detached') {
    volumes.change(volumeId, detached);
    return;
  }
  // AWS: "If an EBS volume is the root device or mounted, it stays in the busy state while detaching". The detach is retried until the
  // guest unmounts it, at the back of the instance's queue so that a forced detach, stop or terminate runs first.
  volumes.change(volumeId, (volume) => ({ ...volume, attachment: { ...attachment, state: 'busy' } }));
  void context.clock.delay(retryMs, context.work.signal).then(() => {
    if (volumes.get(volumeId)?.attachment?.state !== 'busy') return;
    context.work.queue(attachment.instanceId, `detach ${volumeId} again`, () =>
      completeDetach(context, volumeId, { attachment, force: false }),
    );
  });
}

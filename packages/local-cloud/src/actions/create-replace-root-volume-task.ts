import type { Context } from '../context.js';
import { beginReplaceRoot, type RootSource } from '../launch/replace-root.js';
import { newId } from '../model/ids.js';
import type { Image } from '../model/image.js';
import type { Instance } from '../model/instance.js';
import { instanceTypes } from '../model/instance-types.js';
import type { RootTask } from '../model/root-task.js';
import { tagsFor, tagSpecifications } from '../model/tag-params.js';
import type { Snapshot, Volume } from '../model/volume.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { flag, ids, text } from '../protocol/params.js';
import { rootTaskXml } from '../views/root-task.js';
import { defineAction, type Action } from './action.js';
import { findImage, findInstance, findSnapshot, findVolume, requireRoot } from './find.js';
import { requireState } from './transition.js';

interface ReplacementRequest {
  readonly InstanceId: string;
  readonly ImageId?: string | undefined;
  readonly SnapshotId?: string | undefined;
  readonly VolumeId?: string | undefined;
}

/**
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateReplaceRootVolumeTask.html
 * Rules from https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/replace-root.html
 */
export const createReplaceRootVolumeTask: Action = defineAction({
  name: 'CreateReplaceRootVolumeTask',
  params: {
    InstanceId: ids.instance,
    ImageId: ids.image.optional(),
    SnapshotId: ids.snapshot.optional(),
    VolumeId: ids.volume.optional(),
    DeleteReplacedRootVolume: flag,
    ClientToken: text(64).optional(),
    TagSpecification: tagSpecifications,
  },
  check: (context, params) => {
    tagsFor(params.TagSpecification, ['replace-root-volume-task']);
    sourceOf(context, params);
  },
  async run(context, params, call) {
    const task = await context.tokens.once('CreateReplaceRootVolumeTask', call.params, () =>
      Promise.resolve(begin(context, params, params.DeleteReplacedRootVolume ?? false)),
    );
    const tags = params.TagSpecification['replace-root-volume-task'] ?? {};
    if (Object.keys(tags).length > 0) context.store.tags.put(task.id, tags);
    return { replaceRootVolumeTask: rootTaskXml(context.store.rootTasks.get(task.id) ?? task, tags) };
  },
});

function begin(context: Context, request: ReplacementRequest, deletesReplaced: boolean): RootTask {
  const source = sourceOf(context, request);
  const task: RootTask = {
    id: newId('replacevol'),
    instanceId: request.InstanceId,
    state: 'pending',
    startTime: context.clock.now(),
    ...(request.ImageId === undefined ? {} : { imageId: request.ImageId }),
    ...(request.SnapshotId === undefined ? {} : { snapshotId: request.SnapshotId }),
    deletesReplaced,
  };
  context.store.rootTasks.put(task.id, task);
  beginReplaceRoot(context, task, source);
  return task;
}

function sourceOf(
  context: Context,
  { InstanceId, ImageId, SnapshotId, VolumeId }: ReplacementRequest,
): RootSource {
  const instance = findInstance(context, InstanceId);
  requireState([instance], ['running'], 'given another root volume');
  const given = Object.entries({ ImageId, SnapshotId, VolumeId }).filter(([, id]) => id !== undefined);
  if (given.length > 1) {
    const names = given.map(([name]) => name).join(' and ');
    throw new ApiError('InvalidParameterCombination', `The parameters ${names} cannot be used together.`);
  }
  const root = requireRoot(context, instance);
  if (ImageId !== undefined) return fromImage(findImage(context, ImageId), instance, root.sizeGiB);
  if (SnapshotId !== undefined) return fromSnapshot(findSnapshot(context, SnapshotId), instance, root);
  if (VolumeId !== undefined) return fromVolume(findVolume(context, VolumeId), root);
  return launchState(context, instance, root);
}

/**
 * The source for resetting a root volume to its launch state, which AWS defines as "a volume that is based on the snapshot that was used to
 * create it".
 */
function launchState(context: Context, { imageId }: Instance, { snapshotId, sizeGiB }: Volume): RootSource {
  const content = context.store.snapshots.get(snapshotId)?.content;
  const hostImageId =
    content?.kind === 'root' ? content.hostImageId : findImage(context, imageId).hostImageId;
  return { hostImageId, snapshotId, sizeGiB, isOwnRoot: false };
}

function fromImage(image: Image, { instanceType }: Instance, originalGiB: number): RootSource {
  if (image.state !== 'available') {
    throw new ApiError(
      'InvalidAMIID.Unavailable',
      `The image ID '${image.id}' is not available: ${image.state}`,
    );
  }
  const architecture = instanceTypes.get(instanceType)?.architecture;
  if (image.architecture !== architecture) {
    throw new ApiError(
      'InvalidParameterValue',
      `${image.id} is for ${image.architecture}, and the instance is ${architecture ?? 'unknown'}.`,
    );
  }
  const root = image.devices.find(({ device }) => device === image.rootDeviceName);
  if (root === undefined || root.sizeGiB < originalGiB) {
    throw new ApiError(
      'InvalidParameterValue',
      `The root volume of ${image.id} is smaller than that of the instance, ${originalGiB} GiB.`,
    );
  }
  const { snapshotId, sizeGiB } = root;
  return { hostImageId: image.hostImageId, image, snapshotId, sizeGiB, isOwnRoot: false };
}

/** AWS's rule: "You can only use snapshots that were created directly from the instance's current or previous root volumes." */
function fromSnapshot(
  { id, content, state, volumeId }: Snapshot,
  { formerRoots = [], id: instanceId }: Instance,
  root: Volume,
): RootSource {
  if (state !== 'completed') throw new ApiError('IncorrectState', `Snapshot is in invalid state - ${state}`);
  if (content.kind !== 'root' || ![root.id, ...formerRoots].includes(volumeId)) {
    throw new ApiError(
      'InvalidParameterValue',
      `The snapshot '${id}' was not created from a root volume of the instance '${instanceId}'.`,
    );
  }
  return { hostImageId: content.hostImageId, snapshotId: id, sizeGiB: root.sizeGiB, isOwnRoot: true };
}

/** AWS's rule: the volume "must be in the same Availability Zone as the instance, must be in the available state, and must not be attached". */
function fromVolume(volume: Volume, root: Volume): RootSource {
  const { id, zone, state, hostImageId, snapshotId, sizeGiB } = volume;
  if (zone !== root.zone) {
    throw new ApiError(
      'InvalidVolume.ZoneMismatch',
      `The volume '${id}' is not in the same availability zone as the instance`,
    );
  }
  if (state !== 'available') throw new ApiError('IncorrectState', `The volume '${id}' is not 'available'.`);
  if (root.encrypted && !volume.encrypted) {
    throw new ApiError(
      'InvalidParameterValue',
      `The volume '${id}' is not encrypted, and the root volume is.`,
    );
  }
  if (hostImageId === undefined) throw unsupported('a root volume that was made as a data volume');
  return { hostImageId, volumeId: id, snapshotId, sizeGiB, isOwnRoot: true };
}

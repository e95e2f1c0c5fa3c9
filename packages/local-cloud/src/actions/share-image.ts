import { z } from 'zod';
import type { Context } from '../context.js';
import type { Image } from '../model/image.js';
import type { Snapshot } from '../model/volume.js';
import { items } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { ids, list, oneOf } from '../protocol/params.js';
import { defineAction, done, type Action } from './action.js';
import { findImage, findSnapshot, noImage } from './find.js';

const accounts = list(z.strictObject({ UserId: z.string().regex(/^\d{12}$/, 'It must be an account id.') }));
const permissions = z.strictObject({ Add: accounts, Remove: accounts });

/**
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_ModifyImageAttribute.html
 * Supports only launch permissions for individual accounts.
 */
export const modifyImageAttribute: Action = defineAction({
  name: 'ModifyImageAttribute',
  params: { ImageId: ids.image, LaunchPermission: permissions },
  check: (context, { ImageId, LaunchPermission }) => {
    const image = findOwnImage(context, ImageId);
    const snapshots = image.devices.flatMap(
      ({ snapshotId }) => context.store.snapshots.get(snapshotId) ?? [],
    );
    // As on EC2, an image encrypted with the default key cannot be shared: https://github.com/hashicorp/packer/issues/7410
    if (LaunchPermission.Add !== undefined && snapshots.some(hasDefaultKey))
      throw new ApiError(
        'InvalidParameter',
        "Snapshots encrypted with the AWS Managed CMK can't be shared. Specify another snapshot.",
      );
  },
  run({ store }, { ImageId, LaunchPermission }) {
    store.images.change(ImageId, (image) => withPermissions(image, LaunchPermission));
    return done;
  },
});

/**
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_ModifySnapshotAttribute.html
 * Supports only create-volume permissions for individual accounts.
 */
export const modifySnapshotAttribute: Action = defineAction({
  name: 'ModifySnapshotAttribute',
  params: { SnapshotId: ids.snapshot, CreateVolumePermission: permissions },
  check: (context, { SnapshotId, CreateVolumePermission }) => {
    // As on EC2, a snapshot encrypted with the default key cannot be shared: https://github.com/hashicorp/packer/issues/7499
    if (hasDefaultKey(findSnapshot(context, SnapshotId)) && CreateVolumePermission.Add !== undefined)
      throw new ApiError(
        'OperationNotPermitted',
        'Encrypted snapshots with EBS default key cannot be shared',
      );
  },
  run({ store }, { SnapshotId, CreateVolumePermission }) {
    store.snapshots.change(SnapshotId, (snapshot) => withPermissions(snapshot, CreateVolumePermission));
    return done;
  },
});

/**
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeImageAttribute.html
 * Supports only launch permissions.
 */
export const describeImageAttribute: Action = defineAction({
  name: 'DescribeImageAttribute',
  params: { ImageId: ids.image, Attribute: oneOf('launchPermission') },
  run(context, { ImageId }) {
    const { sharedWith = [] } = findOwnImage(context, ImageId);
    return { imageId: ImageId, launchPermission: items(sharedWith.map((userId) => ({ userId }))) };
  },
});

function findOwnImage(context: Context, id: string): Image {
  const image = findImage(context, id);
  if (image.state === 'deregistered') throw noImage(id);
  if (image.owner !== 'self') throw new ApiError('AuthFailure', `Not authorized for image:${id}`, 403);
  return image;
}

function hasDefaultKey({ encrypted, kmsKeyId }: Snapshot): boolean {
  return encrypted && (kmsKeyId === undefined || kmsKeyId.endsWith('alias/aws/ebs'));
}

function withPermissions<Shared extends { readonly sharedWith?: readonly string[] }>(
  record: Shared,
  { Add = [], Remove = [] }: z.output<typeof permissions>,
): Shared {
  const all = new Set([...(record.sharedWith ?? []), ...Add.map(({ UserId }) => UserId)]);
  for (const { UserId } of Remove) all.delete(UserId);
  return { ...record, sharedWith: [...all] };
}

import type { Context } from '../context.js';
import { ApiError } from '../protocol/error.js';

/** The characters and length allowed in an image name: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateImage.html */
const legal = /^[A-Za-z0-9()[\] ./\-'@_]{3,128}$/;

/** Refuses an image name that is malformed or already in use in this account. */
export function checkImageName(context: Context, name: string): void {
  if (!legal.test(name)) {
    throw new ApiError(
      'InvalidAMIName.Malformed',
      "AMI names must be between 3 and 128 characters long, and may contain letters, numbers, and ()[] ./-'@_",
    );
  }
  const holder = context.store.images
    .all()
    .find((image) => image.name === name && image.owner === 'self' && image.state !== 'deregistered');
  if (holder !== undefined) {
    throw new ApiError('InvalidAMIName.Duplicate', `AMI name ${name} is already in use by AMI ${holder.id}`);
  }
}

import { CreateTagsCommand } from '@aws-sdk/client-ec2';
import type { BuildRun } from '../build/run.js';
import { tagKeys, tags } from '../build/tags.js';
import { listImageSnapshotIds } from '../catalogue/remove-image.js';
import { unmark } from './unmark.js';

/**
 * Marks the image as tested, then removes its build tags. In this order, an image is safe from the cleanup of dead builds even after a
 * crash between the two calls.
 */
export async function publish({ settings }: BuildRun, imageId: string): Promise<void> {
  const Resources = [imageId, ...(await listImageSnapshotIds(settings.ec2, imageId))];
  await settings.ec2.send(new CreateTagsCommand({ Resources, Tags: tags({ [tagKeys.status]: 'tested' }) }));
  await unmark(settings.ec2, Resources);
}

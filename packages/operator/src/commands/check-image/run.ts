import { CommandFailed } from '@moult/service';
import { checkImage } from '../../adopted/check-image.js';
import { chooseAdoptedImage } from '../../adopted/choose-image.js';
import type { OpenAdopted } from '../command.js';
import type { CommandRequest } from './index.js';

/** Boots the image on trial instances. */
export async function runAdopted(
  { account, cluster }: OpenAdopted,
  { image, snapshot }: CommandRequest,
): Promise<void> {
  if (image === undefined) throw CommandFailed.ofInput('The option --image is required.');
  await checkImage(account, cluster, await chooseAdoptedImage(account, cluster, image), snapshot);
}

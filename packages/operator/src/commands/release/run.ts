import { releaseAdopted } from '../../adopted/commands.js';
import type { OpenAdopted } from '../command.js';
import type { CommandRequest } from './index.js';

/** Ends the adoption. */
export function runAdopted(
  { account, cluster }: OpenAdopted,
  { deleteSnapshots }: CommandRequest,
): Promise<void> {
  return releaseAdopted(account, cluster, deleteSnapshots === true ? 'remove' : 'keep');
}

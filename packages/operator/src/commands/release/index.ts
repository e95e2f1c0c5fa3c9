import type { Command } from '../command.js';
import { unusedYesOption } from '../options.js';

/** The request of `release`. */
export interface CommandRequest {
  readonly deleteSnapshots?: true;
}

/** The command `release`. */
export const releaseCommand: Command<CommandRequest> = {
  name: 'release',
  group: 'Change',
  summary: 'delete the adoption record; the cluster keeps running',
  isDestructive: true,
  clusters: ['adopted'],
  spellings: ['adopted'],
  options: [
    { flags: '--delete-snapshots', says: 'also delete the snapshots that upgrades created' },
    unusedYesOption,
  ],
  json: 'result',
  admission: 'release',
  load: () => import('./run.js'),
};

import type { RestoreRequest } from '../../backup/restore.js';
import type { Command } from '../command.js';
import { yesOption, longChange } from '../options.js';

/** The request of `restore`. */
export interface CommandRequest extends Partial<Pick<RestoreRequest, 'from' | 'fromSurvivor' | 'id' | 'to'>> {
  readonly abandon?: true;
}

/** The command `restore`. */
export const restoreCommand: Command<CommandRequest> = {
  name: 'restore',
  group: 'Data and credentials',
  summary: 'replace all data with a backup',
  says: { default: "replace all of the cluster's data with a backup, or resume a restore" },
  isDestructive: true,
  clusters: ['provisioned'],
  operands: {
    key: 'id',
    are: '[backup]',
    says: 'ID of the backup (default: the newest), or a node with --from-survivor',
  },
  options: [
    { flags: '--from <environment>', says: 'environment of the backup or the archive; default: this one' },
    {
      flags: '--from-survivor',
      says: 'rebuild a cluster without a quorum from its most advanced member, or from the named node',
      conflicts: ['from', 'abandon'],
    },
    {
      flags: '--to <time>',
      says: 'restore this point in time, such as 2026-01-31T14:05:00Z; needs pointInTimeRecovery',
      conflicts: ['fromSurvivor', 'abandon'],
    },
    { flags: '--abandon', says: 'abandon an unfinished restore without undoing it' },
    yesOption,
  ],
  ...longChange,
  scope: 'whole',
  admission: ({ abandon }) => (abandon === true ? 'abandon-restore' : 'restore'),
  load: () => import('./run.js'),
};

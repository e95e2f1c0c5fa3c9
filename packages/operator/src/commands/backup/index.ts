import type { BackupOptions } from '../api.js';
import type { Command } from '../command.js';
import { yesOption } from '../options.js';
import type { BackupResult } from './run.js';

/** The request of `backup`. */
export interface CommandRequest extends BackupOptions {
  /** `list`, or `delete` and an ID. Omit to take a backup. */
  readonly what?: readonly string[];
  /** With `list`: the environment whose backups are listed, as far as this one can restore them. */
  readonly from?: string | undefined;
}

/** The command `backup`. */
export const backupCommand: Command<CommandRequest, BackupResult> = {
  name: 'backup',
  group: 'Data and credentials',
  summary: 'store, list and delete backups',
  says: {
    default:
      'create an encrypted backup in the state bucket or as an EBS snapshot, or manage backups (list, delete ID)',
  },
  clusters: ['provisioned'],
  operands: { key: 'what', are: '[what...]', says: 'list or delete ID; omit to create a backup' },
  options: [
    { flags: '--keep-days <number>', says: 'days until the backup expires; default: 30', value: 'number' },
    {
      flags: '--if-older-than <duration>',
      says: 'skip the backup if the cluster can load one that is more recent than this, such as 20h',
    },
    { flags: '--keep-ssh', says: 'leave SSH open to this machine afterwards' },
    {
      flags: '--from <environment>',
      says: 'with list: the backups of that environment which restore --from finds here',
    },
    yesOption,
  ],
  json: 'document',
  progress: 'events',
  admission: ({ what = [] }) => (what[0] === 'list' ? 'read' : 'backup'),
  load: () => import('./run.js'),
};

import type { ApplyOptions } from './plan-and-apply.js';
import type { Command, RunOptions } from '../command.js';
import {
  longChange,
  noBackupOption,
  rehearsalOption,
  rolloutOptions,
  verifyWritesOption,
  yesOption,
} from '../options.js';

/** The request of `apply`. */
export type CommandRequest = Omit<ApplyOptions, 'confirm'> & RunOptions;

/** The command `apply`. */
export const applyCommand: Command<CommandRequest> = {
  name: 'apply',
  group: 'Change',
  summary: 'create or upgrade the cluster',
  says: { default: 'create or upgrade the cluster, or resume an unfinished run' },
  clusters: ['provisioned', 'adopted'],
  spellings: ['defined'],
  operands: {
    key: 'saved',
    are: '[plan]',
    says: 'a file from plan --out; it is applied without confirmation',
  },
  options: [
    yesOption,
    rehearsalOption,
    {
      flags: '--skip-rehearsal <reason>',
      says: 'upgrade without a rehearsal; the reason is recorded in the journal',
    },
    { flags: '--backup', says: 'store a backup first even if rollback can undo the change' },
    noBackupOption,
    ...rolloutOptions,
    verifyWritesOption,
  ],
  ...longChange,
  scope: 'whole',
  definition: 'own',
  admission: ['upgrade', 'create', 'resize', 'grow-volumes'],
  load: () => import('./run.js'),
};

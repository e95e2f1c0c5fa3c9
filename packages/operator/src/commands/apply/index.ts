import type { PlanBasis } from './saved-plan.js';
import type { ApplyOptions } from '../api.js';
import type { Command, RunOptions } from '../command.js';
import { noBackupOption, rehearsalOption, rolloutOptions, yesOption } from '../options.js';

/** The request of `apply`. */
export interface CommandRequest
  extends RunOptions, Pick<ApplyOptions, 'backup' | 'rehearsal' | 'skipRehearsal'> {
  /** The inputs of an approved plan, or the path of a saved one. */
  readonly saved?: PlanBasis | string | undefined;
}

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
  ],
  json: 'result',
  progress: 'steps',
  scope: 'whole',
  definition: 'own',
  credentials: 'to-last',
  load: () => import('./run.js'),
};

import type { Command, RunOptions } from '../command.js';
import { rolloutOptions, unusedYesOption, longChange } from '../options.js';

/** The request of `rollback`. */
export interface CommandRequest extends RunOptions {
  readonly previousRelease?: true;
}

/** The command `rollback`. */
export const rollbackCommand: Command<CommandRequest> = {
  name: 'rollback',
  group: 'Change',
  summary: 'roll back to the previous definition and image',
  says: {
    defined: 'roll back to the definition and image from before the last apply',
    release: 'roll back to the image from before the last upgrade',
    adopted: 'restore the root volumes from before the last upgrade',
  },
  isDestructive: true,
  clusters: ['provisioned', 'adopted'],
  options: [
    {
      flags: '--previous-release',
      says: 'roll back to the previous release instead',
      spellings: ['release'],
    },
    {
      flags: '--yes',
      says: 'do not ask for confirmation, even if writes would be lost',
      spellings: ['defined', 'release'],
    },
    { ...unusedYesOption, spellings: ['adopted'] },
    ...rolloutOptions,
  ],
  ...longChange,
  admission: 'rollback',
  load: () => import('./run.js'),
};

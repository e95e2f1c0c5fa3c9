import type { Command, RunOptions } from '../command.js';
import { rolloutOptions, unusedYesOption, longChange } from '../options.js';

/** The request of `repair`. */
export interface CommandRequest extends RunOptions {
  readonly auto?: boolean | undefined;
}

/** The command `repair`. */
export const repairCommand: Command<CommandRequest> = {
  name: 'repair',
  group: 'Change',
  summary: 'replace failed nodes',
  says: { default: 'replace failed nodes, using the last applied definition' },
  clusters: ['provisioned'],
  spellings: ['defined'],
  options: [
    {
      flags: '--auto',
      says: 'for timers: replace one node only if EC2 reports its instance as gone, and all else is well',
      conflicts: ['acceptLoss', 'acceptDowntime'],
    },
    ...rolloutOptions,
    unusedYesOption,
  ],
  ...longChange,
  admission: ({ auto }) => (auto === true ? 'repair-auto' : 'create'),
  load: () => import('./run.js'),
};

import type { Command, RunOptions } from '../command.js';
import { rolloutOptions, unusedYesOption, longChange } from '../options.js';

/** The command `repair`. */
export const repairCommand: Command<RunOptions> = {
  name: 'repair',
  group: 'Change',
  summary: 'replace failed nodes',
  says: { default: 'replace failed nodes, using the last applied definition' },
  clusters: ['provisioned'],
  spellings: ['defined'],
  options: [...rolloutOptions, unusedYesOption],
  ...longChange,
  admission: 'create',
  load: () => import('./run.js'),
};

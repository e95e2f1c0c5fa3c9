import type { RunOptions } from '../open-cluster.js';
import type { Command } from '../command.js';
import { rolloutOptions, unusedYesOption } from '../options.js';

/** The command `repair`. */
export const repairCommand: Command<RunOptions> = {
  name: 'repair',
  group: 'Change',
  summary: 'replace failed nodes',
  says: { default: 'replace failed nodes, using the last applied definition' },
  clusters: ['provisioned'],
  spellings: ['defined'],
  options: [...rolloutOptions, unusedYesOption],
  json: 'result',
  progress: 'steps',
  definition: 'own',
  credentials: 'to-last',
  load: () => import('./run.js'),
};

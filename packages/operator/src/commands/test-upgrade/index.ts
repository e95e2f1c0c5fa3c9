import type { ThrowawayOptions } from '../test-create/run.js';
import type { Command } from '../command.js';
import { keepOnFailureOption, unusedYesOption } from '../options.js';

/** The command `test-upgrade`. */
export const testUpgradeCommand: Command<ThrowawayOptions> = {
  name: 'test-upgrade',
  group: 'Inspect',
  summary: 'create a cluster of the previous release in a throwaway environment, upgrade it, and remove it',
  clusters: ['provisioned'],
  spellings: ['release'],
  options: [keepOnFailureOption, unusedYesOption],
  json: 'result',
  progress: 'events',
  environment: 'throwaway',
  credentials: 'to-last',
  admission: 'read',
  load: () => import('./run.js'),
};

import type { ThrowawayOptions } from './run.js';
import type { Command } from '../command.js';
import { keepOnFailureOption, unusedYesOption } from '../options.js';

/** The command `test-create`. */
export const testCreateCommand: Command<ThrowawayOptions> = {
  name: 'test-create',
  group: 'Inspect',
  summary: 'create a cluster in a throwaway environment, and remove it',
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

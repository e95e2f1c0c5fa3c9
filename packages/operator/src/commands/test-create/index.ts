import type { ThrowawayOptions } from './run.js';
import type { Command } from '../command.js';
import { throwawayTest } from '../options.js';

/** The command `test-create`. */
export const testCreateCommand: Command<ThrowawayOptions> = {
  name: 'test-create',
  summary: 'create a cluster in a throwaway environment, and remove it',
  ...throwawayTest,
  admission: 'read',
  load: () => import('./run.js'),
};

import type { ThrowawayOptions } from '../test-create/run.js';
import type { Command } from '../command.js';
import { throwawayTest } from '../options.js';

/** The command `test-upgrade`. */
export const testUpgradeCommand: Command<ThrowawayOptions> = {
  name: 'test-upgrade',
  summary: 'create a cluster of the previous release in a throwaway environment, upgrade it, and remove it',
  ...throwawayTest,
  admission: 'read',
  load: () => import('./run.js'),
};

import type { FinalizeOptions } from '../api.js';
import type { Command } from '../command.js';
import { noBackupOption, yesOption } from '../options.js';

/** The command `finalize`. */
export const finalizeCommand: Command<FinalizeOptions> = {
  name: 'finalize',
  group: 'Change',
  summary: 'finalize an upgrade; rollback is then impossible',
  says: { default: 'finalize an upgrade if the service requires it; rollback is then impossible' },
  isDestructive: true,
  clusters: ['provisioned', 'adopted'],
  options: [noBackupOption, yesOption],
  json: 'result',
  progress: 'events',
  credentials: 'to-last',
  admission: 'finalize',
  load: () => import('./run.js'),
};

import type { Entry } from '@moult/rolling-upgrade/internal';
import type { JournalOptions } from '../../rollout/journal.js';
import type { Command } from '../command.js';

/** The request of `journal`. */
export type CommandRequest = Omit<JournalOptions, 'print'> & Partial<Pick<JournalOptions, 'print'>>;

/** The command `journal`. */
export const journalCommand: Command<CommandRequest, readonly Entry[]> = {
  name: 'journal',
  group: 'Control a run',
  summary: 'print the journal of the last run',
  example: { default: '--follow' },
  clusters: ['provisioned', 'adopted'],
  options: [
    { flags: '--run <name>', says: 'print the journal of an earlier run' },
    { flags: '--follow', says: 'print new entries until the run ends' },
    { flags: '--json', says: 'print each entry as a line of JSON' },
  ],
  load: () => import('./run.js'),
};

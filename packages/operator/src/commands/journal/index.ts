import type { SettingsEntry } from '@moult/aws/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import type { Command } from '../command.js';

/** An event of a finalization, or of a change of cluster settings. */
export interface LaterEvent extends Pick<SettingsEntry, 'at' | 'by' | 'run' | 'says'> {
  readonly kind: string;
  readonly subject: string;
}

/** The request of `journal`. */
export interface CommandRequest {
  /** The name of the run. Default: the current or last run. */
  readonly run?: string | undefined;
  readonly follow?: boolean | undefined;
  /** Receives each entry as soon as it has been read. */
  readonly onEntry?: (entry: Entry) => void;
  /** Receives the events that followed the run. Without it, they are not read. */
  readonly onLaterEvent?: (event: LaterEvent) => void;
}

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
  admission: 'read',
  load: () => import('./run.js'),
};

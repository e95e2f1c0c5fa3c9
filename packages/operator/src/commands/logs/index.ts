import type { LogListener, LogOptions } from '../api.js';
import type { Command } from '../command.js';

/** The request of `logs`. */
export interface CommandRequest extends LogOptions {
  readonly onLine: LogListener;
}

/** The command `logs`. */
export const logsCommand: Command<CommandRequest> = {
  name: 'logs',
  group: 'Inspect',
  summary: "print the nodes' service logs",
  example: { default: 'NODE --since 2h' },
  clusters: ['provisioned', 'adopted'],
  operands: { key: 'node', are: '[node]', says: 'default: every node' },
  options: [
    { flags: '-f, --follow', says: 'print new lines until Ctrl-C' },
    { flags: '--since <time>', says: 'an age such as 2h, or a time such as 2026-01-31T14:05:00Z' },
    { flags: '--exclude <program>', says: "omit this program's lines" },
  ],
  interrupts: 'unsaid',
  admission: 'read',
  load: () => import('./run.js'),
};

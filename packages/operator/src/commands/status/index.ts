import type { Command } from '../command.js';
import type { StatusResult } from './run.js';

/** The command `status`. */
export const statusCommand: Command<object, StatusResult> = {
  name: 'status',
  group: 'Inspect',
  summary: 'show the current run and the health of every member',
  clusters: ['provisioned', 'adopted'],
  options: [
    {
      flags: '--check',
      says: 'exit with 0 if healthy, 2 for a warning, 3 if a person must act, and 1 if unknown',
    },
    { flags: '--metrics <file>', says: "write the findings for the node exporter's textfile collector" },
  ],
  json: 'document',
  admission: 'read',
  load: () => import('./run.js'),
};

import type { Command } from '../command.js';
import type { StatusResult } from './run.js';

/** The command `status`. */
export const statusCommand: Command<object, StatusResult> = {
  name: 'status',
  group: 'Inspect',
  summary: 'show the current run and the health of every member',
  clusters: ['provisioned', 'adopted'],
  options: [],
  json: 'document',
  admission: 'read',
  load: () => import('./run.js'),
};

import type { Command } from '../command.js';
import { yesOption } from '../options.js';

/** The request of `destroy`. */
export interface CommandRequest {
  readonly deleteData?: boolean | undefined;
}

/** The command `destroy`. */
export const destroyCommand: Command<CommandRequest> = {
  name: 'destroy',
  group: 'Change',
  summary: 'destroy the cluster, but keep its data',
  says: { default: 'destroy the cluster, but keep its data volumes' },
  isDestructive: true,
  clusters: ['provisioned'],
  options: [
    yesOption,
    { flags: '--delete-data', says: 'also delete the data volumes, snapshots and secrets' },
  ],
  json: 'result',
  progress: 'events',
  credentials: 'to-last',
  admission: ({ deleteData }, { isThrowaway }) =>
    deleteData === true || isThrowaway ? 'delete-data' : 'destroy',
  load: () => import('./run.js'),
};

import type { SweptEnvironment } from './run.js';
import type { Command } from '../command.js';
import { unusedYesOption } from '../options.js';

/** The request of `sweep`. */
export interface CommandRequest {
  readonly dryRun?: boolean | undefined;
}

/** The command `sweep`. */
export const sweepCommand: Command<CommandRequest, readonly SweptEnvironment[]> = {
  name: 'sweep',
  group: 'Data and credentials',
  summary: 'remove expired throwaway environments and volume snapshots',
  isDestructive: true,
  clusters: ['provisioned'],
  options: [{ flags: '--dry-run', says: 'list what would be removed' }, unusedYesOption],
  json: 'document',
  environment: 'throwaway',
  admission: 'read',
  load: () => import('./run.js'),
};

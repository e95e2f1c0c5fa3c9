import type { Finding } from '../../provisioned/preflight/finding.js';
import type { Command } from '../command.js';

/** The command `preflight`. */
export const preflightCommand: Command<object, readonly Finding[]> = {
  name: 'preflight',
  group: 'Inspect',
  summary: 'check that the account meets the prerequisites',
  says: { default: 'check that the account meets the prerequisites; read-only' },
  clusters: ['provisioned'],
  options: [],
  json: 'document',
  scope: 'whole',
  admission: 'read',
  load: () => import('./run.js'),
};

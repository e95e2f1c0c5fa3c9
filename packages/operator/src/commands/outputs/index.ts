import type { Outputs } from '../../provisioned/rollout/outputs.js';
import type { Command } from '../command.js';

/** The command `outputs`. */
export const outputsCommand: Command<object, Outputs> = {
  name: 'outputs',
  group: 'Inspect',
  summary: 'show the addresses, ports and security group; --json adds the CA certificate',
  clusters: ['provisioned'],
  options: [],
  json: 'document',
  admission: 'read',
  load: () => import('./run.js'),
};

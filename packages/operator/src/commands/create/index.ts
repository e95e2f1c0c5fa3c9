import type { Created } from '../../provisioned/rollout/create.js';
import type { Command } from '../command.js';
import { unusedYesOption } from '../options.js';
import type { WithStepTexts } from '../../messages/command-hints.js';

/** The command `create`. */
export const createCommand: Command<object, WithStepTexts<Created> | undefined> = {
  name: 'create',
  group: 'Change',
  summary: 'create the cluster, or finish creating it',
  clusters: ['provisioned'],
  spellings: ['release'],
  options: [unusedYesOption],
  json: 'document',
  progress: 'events',
  credentials: 'to-last',
  admission: 'create',
  load: () => import('./run.js'),
};

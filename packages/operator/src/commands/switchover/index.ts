import type { LeaderChange } from '../../rollout/switchover/switch-over.js';
import type { Command, RunOptions } from '../command.js';
import { acceptLossOption, yesOption } from '../options.js';

/** The request of `switchover`. */
export interface CommandRequest extends Pick<RunOptions, 'acceptLoss'> {
  /** The node that is to lead. Omit to select one. */
  readonly node?: string | undefined;
}

/** The command `switchover`. */
export const switchoverCommand: Command<CommandRequest, LeaderChange> = {
  name: 'switchover',
  group: 'Change',
  summary: 'move the leader to another node',
  says: { default: 'move the leader to another node; writes pause meanwhile' },
  example: { default: 'NODE' },
  clusters: ['provisioned', 'adopted'],
  operands: { key: 'node', are: '[node]', says: 'default: the most advanced member that can lead' },
  options: [acceptLossOption, yesOption],
  json: 'result',
  progress: 'events',
  credentials: 'to-last',
  admission: 'switchover',
  load: () => import('./run.js'),
};

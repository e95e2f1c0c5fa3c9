import type { Command, RunOptions } from '../command.js';
import { rolloutOptions, longChange } from '../options.js';

/** The request of `replace`. */
export interface CommandRequest extends RunOptions {
  readonly nodes: readonly string[];
  readonly rebuild?: boolean | undefined;
}

/** The command `replace`. */
export const replaceCommand: Command<CommandRequest> = {
  name: 'replace',
  group: 'Change',
  summary: 'replace the instances of the named nodes, and rebuild lost data',
  example: { default: 'NODE' },
  isDestructive: true,
  clusters: ['provisioned'],
  operands: { key: 'nodes', are: '<nodes...>', says: 'node names, as shown by status' },
  options: [
    { flags: '--rebuild', says: 'discard the data of these nodes, and copy it from the other members' },
    { flags: '--yes', says: 'do not ask for confirmation before a rebuild' },
    ...rolloutOptions,
  ],
  ...longChange,
  admission: 'replace',
  load: () => import('./run.js'),
};

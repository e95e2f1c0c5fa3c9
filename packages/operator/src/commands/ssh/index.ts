import type { SshOptions } from '../api.js';
import type { Command } from '../command.js';

/** The request of `ssh`. */
export interface CommandRequest extends SshOptions {
  /** The node, and the words of a shell command. Without them, the login shell runs. */
  readonly words: readonly string[];
}

/** The command `ssh`. */
export const sshCommand: Command<CommandRequest, number> = {
  name: 'ssh',
  group: 'Inspect',
  summary: 'open a shell on a node, or run a command there',
  says: { default: 'open a shell on a node, or run a command there and return its exit code' },
  example: { default: 'NODE -- df -h' },
  clusters: ['provisioned', 'adopted'],
  operands: { key: 'words', are: '<node-and-command...>', says: 'a node, and optionally a command after --' },
  options: [{ flags: '-t, --tty', says: 'give the command a terminal' }],
  interrupts: 'unsaid',
  admission: 'read',
  load: () => import('./run.js'),
};

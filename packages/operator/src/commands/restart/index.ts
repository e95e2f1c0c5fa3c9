import type { Command, RunOptions } from '../command.js';
import { longChange, rolloutOptions, verifyWritesOption, yesOption } from '../options.js';

/** The request of `restart`. */
export interface CommandRequest extends RunOptions {
  /** Default: all nodes. */
  readonly nodes?: readonly string[] | undefined;
  readonly reboot?: boolean | undefined;
  /** The text of a script. */
  readonly run?: string | undefined;
  readonly serviceVersion?: string | undefined;
  readonly skipRehearsal?: string | undefined;
}

const ofAdopted = ['defined', 'adopted'] as const;

/** The command `restart`. */
export const restartCommand: Command<CommandRequest> = {
  name: 'restart',
  group: 'Change',
  summary: 'restart or reboot the nodes, one after the other',
  says: { default: 'restart or reboot the nodes, one after the other, or resume a restart' },
  example: { default: '--reboot' },
  clusters: ['provisioned', 'adopted'],
  operands: { key: 'nodes', are: '[nodes...]', says: 'node names, as shown by status; default: all' },
  options: [
    { flags: '--reboot', says: 'reboot each instance, instead of restarting only its service' },
    {
      flags: '--run <file>',
      says: 'script to run as root on each node while its member is stopped; only for adopted clusters',
      value: 'file',
      spellings: ofAdopted,
    },
    {
      flags: '--service-version <version>',
      says: 'version that restarted members must report; required with --run; default: their running version',
      spellings: ofAdopted,
    },
    {
      flags: '--skip-rehearsal <reason>',
      says: 'use --run or --service-version although a rehearsal is required; the reason is recorded in the journal',
      spellings: ofAdopted,
    },
    yesOption,
    ...rolloutOptions,
    verifyWritesOption,
  ],
  ...longChange,
  checks: 'required',
  admission: 'restart',
  load: () => import('./run.js'),
};

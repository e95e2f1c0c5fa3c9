import type { Command, RunOptions } from '../command.js';
import { acceptLossOption, becauseOption, noWritesOption, unusedYesOption, longChange } from '../options.js';

/** The request of `pause`, `resume` and `abort`. */
export interface RunControl extends RunOptions {
  readonly because: string;
  /** Raised deadlines (ms) by step. The key `member` raises the setting `memberMs`. */
  readonly deadline?: Readonly<Record<string, number>> | undefined;
  /** The volumes that never held data, and so may be formatted. */
  readonly format?: readonly string[] | undefined;
}

/** The command `resume`. */
export const resumeCommand: Command<RunControl> = {
  name: 'resume',
  group: 'Control a run',
  summary: 'resume a paused or halted run',
  example: { default: '--because "the alarm was unrelated"' },
  clusters: ['provisioned', 'adopted'],
  options: [
    becauseOption,
    {
      flags: '--deadline <step=time>',
      says: "raise a step's deadline (prove=45m) or memberMs (member=8s) for the rest of the run; repeatable",
      value: 'deadlines',
    },
    {
      flags: '--format <volumes...>',
      says: 'confirm that these volumes never held data, so that they may be formatted',
      spellings: ['defined', 'release'],
    },
    acceptLossOption,
    unusedYesOption,
    noWritesOption,
  ],
  ...longChange,
  admission: 'resume',
  load: async () => (await import('./control-run.js')).implementControl('resume'),
};

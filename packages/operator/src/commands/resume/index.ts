import type { Command } from '../command.js';
import type { RunControl } from './control-run.js';
import { acceptLossOption, becauseOption, noWritesOption, unusedYesOption } from '../options.js';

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
  json: 'result',
  progress: 'steps',
  credentials: 'to-last',
  load: async () => (await import('./control-run.js')).implementControl('resume'),
};

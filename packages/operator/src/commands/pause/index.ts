import type { Command } from '../command.js';
import { becauseOption, unusedYesOption } from '../options.js';
import type { RunControl } from '../resume/index.js';

/** The command `pause`. */
export const pauseCommand: Command<RunControl> = {
  name: 'pause',
  group: 'Control a run',
  summary: 'pause the run at its next safe point',
  example: { default: '--because "an alarm is firing"' },
  clusters: ['provisioned', 'adopted'],
  options: [becauseOption, unusedYesOption],
  json: 'result',
  admission: 'pause',
  load: async () => (await import('../resume/control-run.js')).implementControl('pause'),
};

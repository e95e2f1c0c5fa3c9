import type { Command } from '../command.js';
import { becauseOption, noWritesOption, unusedYesOption, longChange } from '../options.js';
import type { RunControl } from '../resume/index.js';

/** The command `abort`. */
export const abortCommand: Command<RunControl> = {
  name: 'abort',
  group: 'Control a run',
  summary: 'abort the run without rolling back',
  says: { default: "abort the run without rolling back, and restore the service's settings" },
  example: { default: '--because "the new version is too slow"' },
  isDestructive: true,
  clusters: ['provisioned', 'adopted'],
  options: [becauseOption, unusedYesOption, noWritesOption],
  ...longChange,
  admission: ['abort', 'abandon-run'],
  load: async () => (await import('../resume/control-run.js')).implementControl('abort'),
};

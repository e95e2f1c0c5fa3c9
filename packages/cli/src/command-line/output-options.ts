import { type Command, Option } from 'commander';

/** The `--json` option for a command without command-specific JSON output. `runProgram` then prints a generic result document. */
export const resultOption: Option = new Option('--json', 'print the result as JSON');

/** `--json` for a command whose output is always JSON, so that a script can pass the option to any command. */
export const alwaysJsonOption: Option = new Option('--json', 'no effect: the output is always JSON');

/** `--events` for a long command: `runProgram` prints the events. */
export const eventsOption: Option = new Option('--events', 'stream events and the result as JSON Lines');

/** The `--json` and `--events` options for a long-running command that has no command-specific JSON output. */
export const resultAndEvents: readonly Option[] = [resultOption, eventsOption];

/** The machine-readable format that `runProgram` prints to standard output: an event stream or one result. */
export type OutputFormat = 'events' | 'result';

/** The format that the given options select. Null if the command prints its own output. Pure. */
export function outputFormat(command: Command, isGiven: (option: Option) => boolean): OutputFormat | null {
  const isSelected = (option: Option): boolean => command.options.includes(option) && isGiven(option);
  if (isSelected(eventsOption)) return 'events';
  return isSelected(resultOption) ? 'result' : null;
}

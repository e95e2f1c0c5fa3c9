import { type Command, Option } from 'commander';

/** The `--json` option for a command without command-specific JSON output. `runProgram` then prints a generic result document. */
export const resultOption: Option = new Option('--json', 'print the result as JSON');

/** `--json` for a command that prints its own document. */
export const documentOption: Option = new Option('--json', 'print the result as JSON');

/** `--json` for a command whose output is always JSON, so that a script can pass the option to any command. */
export const alwaysJsonOption: Option = new Option('--json', 'no effect: the output is always JSON');

/** `--events` for a long command: `runProgram` prints the events. */
export const eventsOption: Option = new Option('--events', 'stream events and the result as JSON Lines');

/** The `--json` and `--events` options for a long-running command that has no command-specific JSON output. */
export const resultAndEvents: readonly Option[] = [resultOption, eventsOption];

/** `--verbose` for a command that replaces nodes. Without it, `runProgram` shortens the command's output. */
export const verboseOption: Option = new Option(
  '--verbose',
  'print every step, instead of writing the steps to a log file',
);

/** The machine-readable format that `runProgram` prints to standard output: an event stream, one result, or a result only if the command fails before it prints its own document. */
export type OutputFormat = 'events' | 'failure' | 'result';

/** The format that the given options select. Null if the command prints only its own output. Pure. */
export function outputFormat(command: Command, isGiven: (option: Option) => boolean): OutputFormat | null {
  const isSelected = (option: Option): boolean => command.options.includes(option) && isGiven(option);
  if (isSelected(eventsOption)) return 'events';
  if (isSelected(resultOption)) return 'result';
  // The image builder's commands print their own JSON lines.
  const hasOwn =
    command.parent?.name() !== 'image' &&
    command.options.some((option) => option.long === '--json' && isGiven(option));
  return hasOwn ? 'failure' : null;
}

import { Option } from 'commander';

/** `--yes` for a command that changes something without a confirmation prompt, so that a script can pass it to every such command. */
export const unusedYesOption: Option = new Option(
  '--yes',
  'no effect: this command asks for no confirmation',
);

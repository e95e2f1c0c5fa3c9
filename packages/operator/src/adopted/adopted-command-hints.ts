import { variable } from '@moult/aws';
import { configFlags } from '../config/flags.js';
import { sources } from '../config/sources.js';
import { shellWord } from '../render/shell-word.js';
import type { CommandHints } from '../render/command-hints.js';

/** How a command for an adopted cluster was typed. */
interface AdoptedCommand {
  readonly name: string;
  /** What every such command needs again: `--region` and `eu-central-1`. */
  readonly flags: Readonly<Record<string, string>>;
  /** Everything after `moult`, to the letter. */
  readonly args: readonly string[];
  /** What `moult` was started by, as `npx moult`. */
  readonly starter: string | undefined;
}

/** Commands for an adopted cluster as a person types them, for a "next:". Pure. */
function adoptedCommandHints({ name, flags, args, starter }: AdoptedCommand): CommandHints {
  const moult = starter?.startsWith('npx ') === true ? starter : 'npx moult';
  const line = (...words: readonly string[]): string =>
    [moult, ...words.filter((one) => one !== '')].join(' ');
  const where = Object.entries(flags).map(([flag, value]) => `${flag} ${shellWord(value)}`);
  const other = (command: string, more = ''): string =>
    line('cluster', command, shellWord(name), ...where, more);
  const typed: CommandHints = {
    again: line(...args.map(shellWord)),
    other,
    // There are no releases to choose from: an image is named with the command.
    by: (_, command, more) => other(command, more),
    within: () => typed,
  };
  return typed;
}

/** Hints that repeat the account options of the current command. */
export function hintsFor(
  name: string,
  {
    options,
    args,
    environment,
  }: {
    readonly options: Readonly<Record<string, unknown>>;
    readonly args: readonly string[];
    readonly environment: NodeJS.ProcessEnv;
  },
): CommandHints {
  const given = configFlags(options);
  const flags = (['cloud', 'region', 'stateBucket', 'identityFile', 'via'] as const).flatMap((key) => {
    const value = given[key];
    return typeof value === 'string' ? [[sources[key].flag, value] as const] : [];
  });
  const starter = variable(environment, 'MOULT_COMMAND');
  return adoptedCommandHints({ name, flags: Object.fromEntries(flags), args, starter });
}

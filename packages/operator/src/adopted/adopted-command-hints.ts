import { variable } from '@moult/aws/internal';
import { configFlags } from '../account/settings/flags.js';
import { sources } from '../account/settings/sources.js';
import { shellWord } from '../messages/shell-word.js';
import type { CommandHints } from '../messages/command-hints.js';

/** The invocation of a command for an adopted cluster. */
interface AdoptedCommand {
  readonly name: string;
  /** Flags that every such command needs: `--region eu-central-1`. */
  readonly flags: Readonly<Record<string, string>>;
  /** The command-line arguments after `moult`, verbatim. */
  readonly args: readonly string[];
  /** The launcher of `moult`, such as `npx moult`. */
  readonly starter: string | undefined;
}

/** Formats the commands in `next:` hints for an adopted cluster. Pure. */
function adoptedCommandHints({ name, flags, args, starter }: AdoptedCommand): CommandHints {
  const moult = starter?.startsWith('npx ') === true ? starter : 'npx moult';
  const line = (...words: readonly string[]): string =>
    [moult, ...words.filter((one) => one !== '')].join(' ');
  const where = Object.entries(flags).map(([flag, value]) => `${flag} ${shellWord(value)}`);
  const other = (command: string, more = ''): string =>
    line('cluster', command, shellWord(name), ...where, more);
  const hints: CommandHints = {
    again: line(...args.map(shellWord)),
    other,
    // Ignores the release argument, because an adopted cluster is upgraded to an image and has no releases.
    by: (_, command, more) => other(command, more),
    within: () => hints,
  };
  return hints;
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
  const flags = (
    ['cloud', 'region', 'stateBucket', 'stateBucketOwner', 'identityFile', 'via'] as const
  ).flatMap((key) => {
    const value = given[key];
    return typeof value === 'string' ? [[sources[key].flag, value] as const] : [];
  });
  const starter = variable(environment, 'MOULT_COMMAND');
  return adoptedCommandHints({ name, flags: Object.fromEntries(flags), args, starter });
}

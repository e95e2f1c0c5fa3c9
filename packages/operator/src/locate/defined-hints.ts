import { variable } from '@moult/aws/internal';
import type { Config } from '../account/settings/config.js';
import { accessKeys, configFlags } from '../account/settings/flags.js';
import { sources } from '../account/settings/sources.js';
import { definitionKeys } from '../definition/settings.js';
import type { CommandHints } from '../messages/command-hints.js';
import { shellWord } from '../messages/shell-word.js';

/** How a command for a defined cluster was started. */
export interface CommandLine {
  /** The command-line arguments after `moult`, verbatim. */
  readonly args: readonly string[];
  readonly options: Readonly<Record<string, unknown>>;
  readonly environment: NodeJS.ProcessEnv;
}

/** Maps the commands of a ready-made release to their equivalents for a defined cluster. */
const verbs: Readonly<Record<string, string>> = { create: 'apply', upgrade: 'apply' };
const locating: readonly (keyof Config)[] = ['cloud', 'region', 'stateBucket', 'stateBucketOwner', 'keyPair'];
const access: readonly (keyof Config)[] = ['identityFile', 'via'];

/** Formats the commands in `next:` hints for a defined cluster in one environment. `adopted` formats those of `moult cluster`. Pure. */
export function definedHints(
  line: CommandLine,
  place: { readonly cluster: string; readonly environment: string },
  adopted?: CommandHints,
): CommandHints {
  const starter = variable(line.environment, 'MOULT_COMMAND');
  const moult = starter?.startsWith('npx ') === true ? starter : 'npx moult';
  const given = configFlags(line.options);
  const pairs = (
    keys: readonly (keyof Config)[],
    format: (key: keyof Config, word: string) => string,
  ): readonly string[] =>
    keys.flatMap((key) => {
      const value = given[key];
      return typeof value === 'string' ? [format(key, shellWord(value))] : [];
    });
  const format = (command: string, more: string): string => {
    const call = [moult, verbs[command] ?? command, place.environment, '--cluster', place.cluster];
    // The flags of `rehearse` configure the rehearsal itself, so the environment's settings are passed as variables.
    if (command === 'rehearse')
      return [...pairs(locating, (key, word) => `${sources[key].variable}=${word}`), ...call].join(' ');
    const keys = command === 'build' ? (['cloud', 'region'] as const) : [...locating, ...access];
    return [...call, ...pairs(keys, (key, word) => `${sources[key].flag} ${word}`), more].join(' ').trim();
  };
  const steps = new Map<string, readonly string[]>();
  const other = (command: string, more = ''): string => {
    // A hint with `--image` suggests a `moult cluster` command, because the commands of a defined cluster take the image from the
    // definition.
    if (adopted !== undefined && more.startsWith('--image ')) return adopted.other(command, more);
    const text = format(command, more);
    // No argument contains a quote, so splitting needs no escapes.
    const words = [...more.matchAll(/'([^']*)'|[^ "]+/g)].map(([word, quoted]) => quoted ?? word);
    steps.set(text, [verbs[command] ?? command, ...words]);
    return text;
  };
  return {
    again: [moult, ...line.args.map(shellWord)].join(' '),
    steps,
    setting: (key: keyof Config) =>
      key === 'cluster' || accessKeys.includes(key) ? undefined : `"${definitionKeys[key] ?? key}"`,
    other,
    // A ready-made release repairs its cluster with `create`, so that hint becomes `repair` here. `apply` would also roll out pending
    // edits.
    by: (_, command, more) => other(command === 'create' ? 'repair' : command, more),
    build: () => other('build'),
    within: (environment) => definedHints(line, { ...place, environment }),
  };
}

import { variable } from '@moult/aws/internal';
import { describeStep, type NextStep } from '@moult/service/internal';
import type { Config } from '../account/settings/config.js';
import { accessKeys, configFlags } from '../account/settings/flags.js';
import { sources } from '../account/settings/sources.js';
import { definitionKeys } from '../definition/settings.js';
import { type CommandHints, createStep, type HintOptions } from '../messages/command-hints.js';
import { shellWord } from '../messages/shell-word.js';

/** How a command was started. */
export interface CommandLine {
  /** The command-line arguments, verbatim: those after `moult`, or after the command of a release. */
  readonly args: readonly string[];
  readonly options: Readonly<Record<string, unknown>>;
  readonly environment: NodeJS.ProcessEnv;
}

type Keys = readonly (keyof Config)[];

/** Maps the commands of a ready-made release to their equivalents for a defined cluster. */
const verbs: Readonly<Record<string, string>> = { create: 'apply', upgrade: 'apply' };
const account: Keys = ['cloud', 'region', 'stateBucket', 'stateBucketOwner'];
const access: Keys = ['identityFile', 'via'];

/** Formats the commands in `next:` hints for a defined cluster in one environment. `adopted` formats those of `moult cluster`. Pure. */
export function definedHints(
  line: CommandLine,
  place: { readonly cluster: string; readonly environment: string },
  adopted?: CommandHints,
): CommandHints {
  const moult = findStarter(line);
  const format = (command: string, more: string): string => {
    const call = [moult, command, place.environment, '--cluster', place.cluster];
    // The flags of `rehearse` configure the rehearsal itself, so the environment's settings are passed as variables.
    if (command === 'rehearse') {
      const settings = listGiven(line, [...account, 'keyPair']);
      return [
        ...settings.map(([key, value]) => `${sources[key].variable}=${shellWord(value)}`),
        ...call,
      ].join(' ');
    }
    const keys: Keys = command === 'build' ? ['cloud', 'region'] : [...account, 'keyPair', ...access];
    return [...call, ...formatFlags(line, keys), more].join(' ').trim();
  };
  const other = (name: string, more = ''): NextStep => {
    // A hint with `--image` suggests a `moult cluster` command, because the commands of a defined cluster take the image from the
    // definition.
    if (adopted !== undefined && more.startsWith('--image '))
      return describeStep(adopted.other(name, more).text);
    const command = verbs[name] ?? name;
    return createStep(format(command, more), command, more);
  };
  return {
    again: describeStep([moult, ...line.args.map(shellWord)].join(' ')),
    setting: (key: keyof Config) =>
      key === 'cluster' || accessKeys.includes(key) ? undefined : `"${definitionKeys[key] ?? key}"`,
    other,
    // A ready-made release repairs its cluster with `create`, so that hint becomes `repair` here. `apply` would also roll out pending
    // edits.
    by: (_, command, more) => other(command === 'create' ? 'repair' : command, more),
    build: () => other('build'),
    within: (environment) => {
      const there = definedHints(line, { ...place, environment });
      if (environment === place.environment) return there;
      // A step in another environment is no command on this cluster.
      return { ...there, other: (command, more) => describeStep(there.other(command, more).text) };
    },
  };
}

/** Formats the commands in `next:` hints for `moult cluster`. Pure. */
export function adoptedHints(name: string, line: CommandLine): CommandHints {
  const moult = findStarter(line);
  const where = [shellWord(name), ...formatFlags(line, [...account, ...access])];
  const hints: CommandHints = {
    again: describeStep([moult, ...line.args.map(shellWord)].join(' ')),
    other: (command, more = '') =>
      createStep([moult, 'cluster', command, ...where, more].join(' ').trim(), command, more),
    // Ignores the release argument, because an adopted cluster is upgraded to an image and has no releases.
    by: (_, command, more) => hints.other(command, more),
    within: () => hints,
  };
  return hints;
}

/**
 * Returns the flags and variables that a release's suggested command must repeat to reach the same cluster. The variables for the
 * environment and the cluster are included, because the user may have set them for one command only. Pure.
 */
export function selectHintOptions(line: CommandLine): HintOptions {
  const given = listGiven(line, ['environment', 'cluster', ...account, 'keyPair', ...access]);
  const variables = (['environment', 'cluster'] as const).flatMap((key) => {
    const value = line.environment[sources[key].variable] ?? '';
    return value === '' || given.some(([one]) => one === key)
      ? []
      : [[sources[key].variable, value] as const];
  });
  const flags = given.map(([key, value]) => [sources[key].flag, value] as const);
  return { variables: Object.fromEntries(variables), flags: Object.fromEntries(flags), args: line.args };
}

function findStarter({ environment }: CommandLine): string {
  const starter = variable(environment, 'MOULT_COMMAND');
  return starter?.startsWith('npx ') === true ? starter : 'npx moult';
}

/** The settings among `keys` that were given as flags, with their values. */
function listGiven({ options }: CommandLine, keys: Keys): readonly (readonly [keyof Config, string])[] {
  const given = configFlags(options);
  return keys.flatMap((key) => (typeof given[key] === 'string' ? [[key, given[key]] as const] : []));
}

function formatFlags(line: CommandLine, keys: Keys): readonly string[] {
  return listGiven(line, keys).map(([key, value]) => `${sources[key].flag} ${shellWord(value)}`);
}

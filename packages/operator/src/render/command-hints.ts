import { packageCommand } from '@moult/aws';
import { shellWord } from './shell-word.js';

/** What may be typed after the name of a release. */
export type ReleaseCommandName =
  | 'preflight'
  | 'create'
  | 'plan'
  | 'upgrade'
  | 'rollback'
  | 'renew-certificates'
  | 'access'
  | 'status'
  | 'connect'
  | 'outputs'
  | 'pause'
  | 'resume'
  | 'abort'
  | 'journal'
  | 'destroy'
  | 'test-create'
  | 'test-upgrade'
  | 'sweep'
  | 'policy';

/** How commands are written down in a "next:", so that they can be pasted as they stand. */
export interface CommandHints {
  /** The command that was typed, to the letter: again, it goes on. */
  readonly again: string;
  /** Another command of the same release in the same environment, and what follows it. */
  other(command: string, args?: string): string;
  /** A command of another release in the same environment. */
  by(release: string, command: string, args?: string): string;
  /**
   * What builds an image where these clusters are, with another version of its service if one is given. Outside a checkout the folder of its
   * definition is the user's own.
   */
  build?(image: { readonly name: string; readonly version: string }, serviceVersion?: string): string;
  /** The same in another environment, with what leads there. */
  within(environment: string, flags?: Readonly<Record<string, string>>): CommandHints;
}

/** How the user said where, and what else was typed. */
export interface HintOptions {
  /** In front of the command: `ENV=prod`. */
  readonly variables: Readonly<Record<string, string>>;
  /** What every command there needs again: `--region` and `eu-central-1`. */
  readonly flags: Readonly<Record<string, string>>;
  /** Everything after the command's name. */
  readonly args: readonly string[];
  /**
   * In front of a release's name, where its package is published: `@moult/`. Outside a checkout `npx` asks the registry for the
   * package that it is given, and one called `infra-v2` alone would be somebody else's.
   */
  readonly scope?: string | undefined;
  /** `npx moult` or `infra/run`: what the command was started by, and starts every release. */
  readonly starter?: string | undefined;
}

const nothingSaid: HintOptions = { variables: {}, flags: {}, args: [] };

/** `resume`, `pause` and `abort` want a reason, which goes into the journal. */
export const reasonPlaceholder = '--because "…"';

/** Commands of a release as a person types them: alone, or through Nx, which passes on only what follows `--`. */
export function commandHints(
  release: string,
  command: string,
  through: 'nx' | 'bin',
  said: HintOptions = nothingSaid,
): CommandHints {
  const variables = Object.entries(said.variables).map(([name, value]) => `${name}=${shellWord(value)}`);
  const flags = Object.entries(said.flags).map(([flag, value]) => `${flag} ${shellWord(value)}`);
  const started = (by: string): readonly string[] => {
    const { starter, scope = '' } = said;
    return starter === undefined
      ? ['npx', `${scope}${by}`]
      : [packageCommand(by, { MOULT_COMMAND: starter })];
  };
  const line = (by: string, name: string, args: readonly string[]): string => {
    const rest = args.filter((one) => one !== '');
    const call =
      through === 'bin'
        ? [...started(by), name]
        : ['npx nx run', `${by}:${name}`, ...(rest.length > 0 ? ['--'] : [])];
    return [...variables, ...call, ...rest].join(' ');
  };
  return {
    again: line(release, command, said.args.map(shellWord)),
    other: (name, args = '') => line(release, name, [...flags, args]),
    by: (other, name, args = '') => line(other, name, [...flags, args]),
    build: ({ name, version }, serviceVersion) => {
      // The builder knows the region by the environment alone.
      const region = said.flags['--region'];
      const there = region === undefined ? [] : [`AWS_REGION=${shellWord(region)}`];
      const asked = serviceVersion === undefined ? [] : ['--service-version', shellWord(serviceVersion)];
      const rest = through === 'nx' && asked.length > 0 ? ['--', ...asked] : asked;
      return [...there, builder({ name, version }, { release, through, said }), ...rest].join(' ');
    },
    within: (environment, more = {}) => {
      const kept = Object.entries(said.flags).filter(([flag]) => flag !== '--environment');
      const there = { ...Object.fromEntries(kept), ...more };
      return commandHints(release, command, through, {
        variables: { ...said.variables, ENV: environment },
        flags: there,
        args: Object.entries(there).flat(),
        scope: said.scope,
        starter: said.starter,
      });
    },
  };
}

/**
 * Definitions of this project's own images come with `moult`, and with the container image of a release; those of others are in a folder
 * that only they know.
 */
function builder(
  { name, version }: { readonly name: string; readonly version: string },
  typed: { readonly release: string; readonly through: 'nx' | 'bin'; readonly said: HintOptions },
): string {
  if (typed.through === 'nx') return `npx nx run ${name}-image-${version}:build`;
  const { scope, starter = 'npx @moult/moult' } = typed.said;
  if (scope !== '@moult/') return 'npx @moult/image-builder build FOLDER';
  const moult = starter.startsWith('npx ')
    ? starter
    : packageCommand(typed.release, { MOULT_COMMAND: starter });
  return `${moult} image build ${name}/${version}`;
}

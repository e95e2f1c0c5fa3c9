import { packageCommand } from '@moult/aws/internal';
import { shellWord } from './shell-word.js';
import { describeStep, type NextStep } from '@moult/service/internal';

/** Formats the commands in `next:` hints so that they can be pasted unchanged. */
export interface CommandHints {
  /** The exact command that was run. Running it again resumes. */
  readonly again: NextStep;
  /** Another command of the same release in the same environment, with its arguments. */
  other(command: string, args?: string): NextStep;
  /** A command of another release in the same environment. */
  by(release: string, command: string, args?: string): NextStep;
  /**
   * The command that builds an image for these clusters, optionally with another service version. Outside a checkout, the user supplies the folder of a
   * custom definition.
   */
  build?(image: { readonly name: string; readonly version: string }, serviceVersion?: string): NextStep;
  /** Hints for another environment, with the flags that it needs. */
  within(environment: string, flags?: Readonly<Record<string, string>>): CommandHints;
  /** The key of a setting in `moult.config.ts`, in quotes. Undefined if the user sets it with a flag. */
  setting?(key: string): string | undefined;
}

/** The variables, flags and arguments that the user gave. */
export interface HintOptions {
  /** Environment variables to print before the command, such as `ENV=prod`. */
  readonly variables: Readonly<Record<string, string>>;
  /** Flags that every command in this environment needs: `--region eu-central-1`. */
  readonly flags: Readonly<Record<string, string>>;
  /** Everything after the command's name. */
  readonly args: readonly string[];
  /**
   * The npm scope of a published release: `@moult/`. Outside a checkout `npx` fetches the package from the registry, where an unscoped `infra-v2` would
   * belong to a third party.
   */
  readonly scope?: string | undefined;
  /** The launcher that started this command and can start every release: `npx moult` or `infra/run`. */
  readonly starter?: string | undefined;
}

const noHintOptions: HintOptions = { variables: {}, flags: {}, args: [] };

/** `resume`, `pause` and `abort` require a reason, which is recorded in the journal. */
export const reasonPlaceholder = '--because "…"';

/** The step that runs a command on the same cluster. `args` are written as for a shell, and no argument contains a quote. Pure. */
export function createStep(text: string, command: string | null, args: string): NextStep {
  const words = [...args.matchAll(/'([^']*)'|[^ "]+/g)].map(([word, quoted]) => quoted ?? word);
  return command === null ? describeStep(text) : { command, args: words, text };
}

/** Formats a release's commands for direct use or for Nx, which forwards only the arguments after `--`. */
export function commandHints(
  release: string,
  command: string,
  through: 'nx' | 'bin',
  said: HintOptions = noHintOptions,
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
    again: describeStep(line(release, command, said.args.map(shellWord))),
    other: (name, args = '') => createStep(line(release, name, [...flags, args]), name, args),
    by: (other, name, args = '') =>
      createStep(line(other, name, [...flags, args]), other === release ? name : null, args),
    build: ({ name, version }, serviceVersion) => {
      // The region is passed as `AWS_REGION`, because the image builder has no flag for it.
      const region = said.flags['--region'];
      const there = region === undefined ? [] : [`AWS_REGION=${shellWord(region)}`];
      const asked = serviceVersion === undefined ? [] : ['--service-version', shellWord(serviceVersion)];
      const rest = through === 'nx' && asked.length > 0 ? ['--', ...asked] : asked;
      return describeStep(
        [...there, formatBuildCommand({ name, version }, { release, through, said }), ...rest].join(' '),
      );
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
 * Returns the command that builds an image. Built-in image definitions ship with `moult` and with a release's container image; for any
 * other, the command has a placeholder for the folder.
 */
function formatBuildCommand(
  { name, version }: { readonly name: string; readonly version: string },
  launch: { readonly release: string; readonly through: 'nx' | 'bin'; readonly said: HintOptions },
): string {
  if (launch.through === 'nx') return `npx nx run ${name}-image-${version}:build`;
  const { scope, starter = 'npx @moult/moult' } = launch.said;
  if (scope !== '@moult/') return 'npx @moult/image-builder build FOLDER';
  const moult = starter.startsWith('npx ')
    ? starter
    : packageCommand(launch.release, { MOULT_COMMAND: starter });
  return `${moult} image build ${name}/${version}`;
}

/** A document in which each `next` is a text. */
export type WithStepTexts<Value> = Value extends NextStep
  ? string
  : Value extends object
    ? { [Key in keyof Value]: WithStepTexts<Value[Key]> }
    : Value;

/** Replaces each `next` step in a JSON document by its text, as the documented results have it. Pure. */
export function withStepTexts<Document extends object>(document: Document): WithStepTexts<Document> {
  const replace = (key: string, value: Partial<NextStep> | null | undefined): unknown =>
    key === 'next' ? (value?.text ?? value) : value;
  return JSON.parse(JSON.stringify(document, replace)) as WithStepTexts<Document>;
}

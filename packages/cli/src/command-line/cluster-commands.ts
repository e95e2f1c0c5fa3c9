import type { Config, ServiceEntry } from '@moult/operator/internal';
import {
  catalogue,
  checkImageCommand,
  type ClusterCommand,
  hasCommand,
  type Spelling,
} from '@moult/operator/internal/catalogue';
import { accessKeys, withConfigFlags } from '@moult/operator/internal/flags';
import type { Command, Option } from 'commander';
import { createOption } from './create-option.js';
import { exampleText } from './examples.js';
import {
  alwaysJsonOption,
  documentOption,
  eventsOption,
  resultAndEvents,
  resultOption,
  verboseOption,
} from './output-options.js';
import { explainUnknownCommands } from './unknown-command.js';
import { unusedYesOption } from './yes-option.js';

/**
 * The settings that commands for adopted clusters accept. Everything else about the cluster comes from the record that `moult adopt`
 * stored.
 */
export const adoptedSettings: readonly (keyof Config)[] = [
  'cloud',
  'region',
  'stateBucket',
  'stateBucketOwner',
  'identityFile',
  'via',
  'settings',
];

/** How `moult` was started. */
export interface MoultInvocation {
  /** The command-line arguments after `moult`, verbatim. */
  readonly args: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  readonly services: readonly ServiceEntry[];
}

/** A command line that names a command of the catalogue. */
export interface ParsedCommand {
  readonly command: ClusterCommand;
  /** The environment or the adopted cluster. Empty for a release. */
  readonly target: string;
  /** The command's own operands, under the key that it declares. */
  readonly operands: Readonly<Record<string, unknown>>;
  readonly options: Readonly<Record<string, unknown>>;
}

/** The words with which a spelling selects a cluster. */
interface Selector {
  /** The first operand, its description, and its value in examples. */
  readonly operand?: { readonly is: string; readonly says: string; readonly example: string };
  /** The settings that flags may give. Default: all. */
  readonly settings?: readonly (keyof Config)[];
}

const selectors: Readonly<Record<Spelling, Selector>> = {
  defined: {
    operand: { is: '<environment>', says: 'an environment of moult.config.ts', example: 'prod' },
    settings: accessKeys,
  },
  adopted: {
    operand: { is: '<cluster>', says: 'the name that was given to moult adopt', example: 'orders' },
    settings: adoptedSettings,
  },
  release: {},
};

const jsonOptions = { always: alwaysJsonOption, document: documentOption, result: resultOption };

/** Adds the commands of the catalogue that a spelling has. `launcher` precedes a command in its example. */
export function addCatalogueCommands(
  parent: Command,
  { spelling, launcher }: { readonly spelling: Spelling; readonly launcher: string },
  run: (parsed: ParsedCommand) => Promise<void>,
): void {
  const { operand, settings } = selectors[spelling];
  explainUnknownCommands(parent, launcher);
  for (const command of catalogue.filter((one) => hasCommand(spelling, one))) {
    const { name, summary, says, example, operands } = command;
    const added = parent.command(name).description(chooseText(says, spelling) ?? summary);
    // Commander's guess of an option could be --delete-data.
    added.showSuggestionAfterError(command.isDestructive !== true);
    if (operand !== undefined) added.argument(operand.is, operand.says);
    if (operands !== undefined) added.argument(operands.are, operands.says);
    for (const option of listOptions(command, spelling)) added.addOption(option);
    if (spelling === 'defined') added.option('--cluster <name>', 'the cluster, if the file defines several');
    withConfigFlags(added, settings)
      .addHelpText(
        'after',
        exampleText(launcher, name, operand?.example ?? '', chooseText(example, spelling) ?? ''),
      )
      .action(() =>
        run({
          command,
          target: operand === undefined ? '' : String(added.processedArgs[0]),
          operands: operands === undefined ? {} : { [operands.key]: added.processedArgs.at(-1) as unknown },
          options: added.opts(),
        }),
      );
  }
}

function chooseText(texts: ClusterCommand['says'], spelling: Spelling): string | undefined {
  return texts?.[spelling] ?? texts?.default;
}

function listOptions({ options, json, progress }: ClusterCommand, spelling: Spelling): readonly Option[] {
  return [
    ...options.filter(({ spellings }) => spellings?.includes(spelling) ?? true).map(createOption),
    ...(json === undefined ? [] : [jsonOptions[json]]),
    ...(progress === undefined ? [] : [eventsOption]),
    // A release always prints every step.
    ...(progress === 'steps' && spelling !== 'release' ? [verboseOption] : []),
  ];
}

/** The implementation is loaded on demand, to keep `--help` fast. */
const loadRunner = (): Promise<typeof import('./run-command.js')> => import('./run-command.js');

/** Adds the commands for the clusters of `moult.config.ts`. */
export function addDefinedCommands(
  top: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  addCatalogueCommands(top, { spelling: 'defined', launcher: 'moult' }, async (parsed) =>
    ended(await (await loadRunner()).runOnDefinition(parsed, invocation)),
  );
}

/** Adds the subcommands of `moult cluster`. */
export function addClusterCommands(
  group: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  addCatalogueCommands(group, { spelling: 'adopted', launcher: 'moult cluster' }, async (parsed) =>
    ended(await (await loadRunner()).runOnAdoption(parsed, invocation)),
  );
}

/** Adds `moult image check`, another spelling of `moult cluster check-image`. */
export function addImageCheckCommand(
  group: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  const command = group
    .command('check <image>')
    .description('alias of moult cluster check-image')
    .requiredOption('--cluster <name>', 'name of the adopted cluster');
  for (const option of [unusedYesOption, ...resultAndEvents]) command.addOption(option);
  withConfigFlags(command, adoptedSettings).action(
    async (image: string, options: { readonly cluster: string }) => {
      const parsed = { command: checkImageCommand, target: options.cluster, operands: { image }, options };
      ended(await (await loadRunner()).runOnAdoption(parsed, invocation));
    },
  );
}

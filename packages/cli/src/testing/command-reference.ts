import { terminal } from '@moult/image-builder/internal';
import { sources } from '@moult/operator/internal';
import type { ExitCode } from '@moult/service';
import { Command } from 'commander';
import { adoptCommand } from '../command-line/adopt-command.js';
import {
  addCatalogueCommands,
  addClusterCommands,
  addDefinedCommands,
} from '../command-line/cluster-commands.js';
import { addImageCommands } from '../command-line/image-commands.js';
import { addProjectCommands } from '../command-line/project-commands.js';
import { reportCommands } from '../command-line/report-commands.js';
import { addServiceCommands } from '../command-line/service-commands.js';
import { addSnapshotCommands } from '../command-line/snapshot-commands.js';
import { markdownTable } from './markdown-table.js';

const invocation = { args: [], environment: {}, services: [] };

/** The options to omit from the command lists: the commands page explains them once, and the settings have their own page. */
const commonOptions: ReadonlySet<string | undefined> = new Set([
  '--json',
  '--events',
  '--verbose',
  '--no-writes',
  '--yes',
  '--because',
  ...Object.values(sources).map(({ flag }) => flag),
]);

/** The list of the commands for the clusters of `moult.config.ts`. */
export function definedCommandList(): string {
  return listCommands(definedProgram().commands);
}

/** The list of a ready-made release's commands. Commands that are identical for a defined cluster are listed by name only. */
export function releaseCommandList(): string {
  const program = new Command('');
  addCatalogueCommands(program, { spelling: 'release', launcher: '' }, () => Promise.resolve());
  return listWithoutShared(program.commands);
}

/** The list of the commands that need no cluster. */
export function moultCommandList(): string {
  const program = new Command('');
  const { signal } = new AbortController();
  const context = { ...terminal(process.stdout, process.stderr), environment: {}, signal };
  addImageCommands(program.command('image'), context);
  reportCommands(program.command('report'), () => undefined);
  addServiceCommands(program, invocation, () => undefined);
  addSnapshotCommands(program, invocation);
  return listCommands(program.commands.flatMap(({ commands }) => commands));
}

/** The list of the commands for adopted clusters. Commands that are identical for a defined cluster are listed by name only. */
export function adoptedCommandList(): string {
  const program = new Command('');
  adoptCommand(program, invocation);
  const cluster = new Command('cluster');
  addClusterCommands(cluster, invocation, () => undefined);
  return listWithoutShared([...program.commands, ...cluster.commands]);
}

function definedProgram(): Command {
  const program = new Command('');
  addProjectCommands(program, invocation, () => undefined);
  addDefinedCommands(program, invocation, () => undefined);
  return program;
}

function listWithoutShared(commands: readonly Command[]): string {
  const summaryOf = (one: Command): string => [one.name(), one.description(), optionsText(one)].join();
  const defined = new Set(definedProgram().commands.map(summaryOf));
  const shared = commands.filter((one) => defined.has(summaryOf(one)));
  const list = listCommands(commands.filter((one) => !shared.includes(one)));
  return `${list}\n\nAs for your own cluster: ${shared.map((one) => `\`${nameOf(one)}\``).join(', ')}.`;
}

/** One item for each command, with its options as a nested list. */
function listCommands(commands: readonly Command[]): string {
  const items = commands.map((command, at) => {
    const operands = command.registeredArguments.map((one) => {
      const name = `${one.name()}${one.variadic ? '...' : ''}`;
      return one.required ? ` <${name}>` : ` [${name}]`;
    });
    const options = optionsText(command, commands.slice(0, at));
    return `- **\`${nameOf(command)}${operands.join('')}\`**: ${command.description()}${options}`;
  });
  return items.join('\n');
}

function nameOf(command: Command): string {
  return `${command.parent?.name() ?? ''} ${command.name()}`.trim();
}

/** A command's options. Those that an `earlier` command has with the same description are only named. */
function optionsText({ options }: Command, earlier: readonly Command[] = []): string {
  const described = new Set(earlier.flatMap((one) => one.options).map((one) => one.flags + one.description));
  return options
    .filter(({ long }) => !commonOptions.has(long))
    .map(
      ({ flags, description }) =>
        `\n  - \`${flags}\`${described.has(flags + description) ? '' : `: ${description}`}`,
    )
    .join('');
}

const exitCodes: Readonly<Record<ExitCode, string>> = {
  0: 'success, or nothing to do',
  1: 'invalid input, missing permissions, a declined confirmation or a bug; nothing was changed unless the message says so',
  2: 'changes are pending (`plan`), two reports differ (`report diff`), or a warning (`status --check`)',
  3: 'operator action required: the run halted, was paused or aborted, or another run is in progress; see the `next:` line',
  4: 'refused: unsafe, or a precondition is not met; the refused work has not begun',
  130: 'interrupted by Ctrl-C or a signal; run the same command to resume',
};

/** The table of exit codes. */
export function exitCodeTable(): string {
  return markdownTable(['exit code', 'meaning'], Object.entries(exitCodes));
}

import { terminal } from '@moult/image-builder';
import { Command, type Option } from 'commander';
import { addImageCommands } from '../command-line/image-commands.js';
import { reportCommands } from '../command-line/report-commands.js';
import { sources } from '@moult/operator';
import { adoptCommand } from '../command-line/adopt-command.js';
import { clusterCommands } from '../command-line/cluster-commands.js';
import type { ExitCode } from '@moult/service';
import { releaseCommands } from '../command-line/release-commands.js';
import { markdownTable } from './markdown-table.js';

/** The table of a release's commands and their specific options. */
export function releaseCommandTable(): string {
  return markdownTable(
    ['command', 'what it does', 'options'],
    releaseCommands.map(({ name, says, options, operands }) => [
      `\`${name}${operands === undefined ? '' : ` ${operands.are}`}\``,
      says,
      optionsText(options),
    ]),
  );
}

/** The commands of `moult`, which belong to no release. */
export function moultCommandTable(): string {
  const image = new Command('image');
  const { signal } = new AbortController();
  addImageCommands(image, { ...terminal(process.stdout, process.stderr), environment: {}, signal });
  const report = new Command('report');
  reportCommands(report, () => undefined);
  return tableOf([...rowsOf(image), ...rowsOf(report)]);
}

/** The table of the commands for adopted clusters and their specific options. */
export function adoptedCommandTable(): string {
  const invocation = { args: [], environment: {}, services: [] };
  const top = new Command('');
  adoptCommand(top, invocation, () => undefined);
  const cluster = new Command('cluster');
  clusterCommands(cluster, invocation, () => undefined);
  return tableOf([...rowsOf(top), ...rowsOf(cluster)]);
}

function tableOf(rows: readonly (readonly string[])[]): string {
  return markdownTable(['command', 'what it does', 'options'], rows);
}

function rowsOf(group: Command): readonly (readonly string[])[] {
  const everywhere = Object.values(sources).map(({ flag }) => flag);
  return group.commands.map((command) => {
    const given = command.registeredArguments.map((one) => {
      const name = `${one.name()}${one.variadic ? '...' : ''}`;
      return one.required ? ` <${name}>` : ` [${name}]`;
    });
    const typed = `\`${`${group.name()} ${command.name()}${given.join('')}`.trim()}\``;
    const own = command.options.filter(({ long }) => !everywhere.includes(long ?? ''));
    return [typed, command.description(), optionsText(own)];
  });
}

const exitCodes: Readonly<Record<ExitCode, string>> = {
  0: 'done, or nothing to do',
  1: 'wrong input, missing access, a question answered with no, or a bug: nothing was begun, or the message says what was',
  2: 'changes are pending (`plan`), or two reports differ (`report diff`)',
  3: 'somebody has to act: the run halted, was paused or aborted, or another run is at work; the last lines name the command',
  4: 'refused as unsafe; nothing was changed',
  130: 'stopped by Ctrl-C or a signal; the same command resumes',
};

/** The table of exit codes. */
export function exitCodeTable(): string {
  return markdownTable(['exit code', 'meaning'], Object.entries(exitCodes));
}

function optionsText(options: readonly Option[]): string {
  return options.map(({ flags, description }) => `\`${flags}\`: ${description}`).join('<br>');
}

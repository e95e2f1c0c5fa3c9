import { type Command, Option } from 'commander';
import { accessKeys, withConfigFlags } from '@moult/operator/internal/flags';
import {
  finalizeCommand,
  type MoultInvocation,
  nodeCommands,
  switchoverCommand,
} from './cluster-commands.js';
import { exampleText } from './examples.js';
import {
  acceptDowntimeOption,
  acceptLossOption,
  type NamedCommand,
  noBackupOption,
  noWrites,
  pickCommands,
} from './release-commands.js';
import { resultAndEvents, verboseOption } from './output-options.js';
import { unusedYesOption } from './yes-option.js';

/** The commands that work the same for a release and for a cluster of `moult.config.ts`. */
const shared = [
  'replace',
  'status',
  'connect',
  'outputs',
  'access',
  'backup',
  'restore',
  'renew-certificates',
  'pause',
  'resume',
  'abort',
  'journal',
  'destroy',
  'sweep',
  'preflight',
] as const;

/** The commands that take an environment of `moult.config.ts` as their first operand. */
export type DefinedCommandName =
  | 'plan'
  | 'apply'
  | 'rollback'
  | 'finalize'
  | 'repair'
  | 'switchover'
  | 'logs'
  | 'ssh'
  | 'policy'
  | (typeof shared)[number];

const rehearsal = new Option('--rehearsal <file>', 'rehearsal record from another machine or CI job');

const commands: readonly NamedCommand<DefinedCommandName>[] = [
  {
    name: 'plan',
    says: 'show what apply would change; exit code 2 if there are changes',
    options: [
      new Option('--out <file>', 'save the plan for apply'),
      rehearsal,
      acceptLossOption,
      acceptDowntimeOption,
      new Option('--json', 'print the plan as JSON'),
    ],
  },
  {
    name: 'apply',
    says: 'create or upgrade the cluster, or resume an unfinished run',
    operands: { are: '[plan]', says: 'a file from plan --out; it is applied without confirmation' },
    options: [
      new Option('--yes', 'do not ask for confirmation'),
      rehearsal,
      new Option(
        '--skip-rehearsal <reason>',
        'upgrade without a rehearsal; the reason is recorded in the journal',
      ),
      new Option('--backup', 'store a backup first even if rollback can undo the change'),
      noBackupOption,
      acceptLossOption,
      acceptDowntimeOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'rollback',
    says: 'roll back to the definition and image from before the last apply',
    options: [
      new Option('--yes', 'do not ask for confirmation, even if writes would be lost'),
      acceptDowntimeOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
  { ...finalizeCommand, options: [noBackupOption, ...finalizeCommand.options] },
  {
    name: 'repair',
    says: 'replace failed nodes, using the last applied definition',
    options: [acceptLossOption, acceptDowntimeOption, unusedYesOption, noWrites, ...resultAndEvents],
  },
  switchoverCommand,
  ...nodeCommands,
  ...pickCommands(shared),
  ...pickCommands(['policy']).map((command) => ({
    ...command,
    options: [
      ...command.options,
      new Option('--images', 'print the additional policy for build --locked and for kmsKey'),
    ],
  })),
];

/** Adds the commands for the clusters of `moult.config.ts`. */
export function addDefinedCommands(
  top: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  for (const { name, says, options, operands } of commands) {
    const command = top
      .command(name)
      .description(says)
      .argument('<environment>', 'an environment of moult.config.ts');
    if (operands !== undefined) command.argument(operands.are, operands.says);
    for (const option of options) command.addOption(option);
    if (options.includes(noWrites) || name === 'restore') command.addOption(verboseOption);
    command.option('--cluster <name>', 'the cluster, if the file defines several');
    withConfigFlags(command, accessKeys)
      .addHelpText('after', exampleText('moult', name, name === 'plan' ? 'prod --out plan.json' : 'prod'))
      .action(async (environment: string) => {
        // The command's implementation is loaded on demand, to keep `--help` fast.
        const { runDefinedCommand } = await import('./run-defined-command.js');
        const flags: Readonly<Record<string, unknown>> = command.opts();
        ended(
          await runDefinedCommand(name, { ...invocation, options: flags }, [
            environment,
            ...command.args.slice(1),
          ]),
        );
      });
  }
}

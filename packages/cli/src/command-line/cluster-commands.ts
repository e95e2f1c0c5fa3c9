import { type Command, Option } from 'commander';
import { deadlineOption } from './deadline-option.js';
import type { ServiceEntry } from '@moult/operator/internal';
import type { Config } from '@moult/operator/internal';
import { withConfigFlags } from '@moult/operator/internal/flags';
import { exampleText } from './examples.js';
import {
  acceptDowntimeOption,
  acceptLossOption,
  type NamedCommand,
  noWrites,
  pickCommands,
  reason,
} from './release-commands.js';
import { alwaysJsonOption, resultAndEvents, resultOption, verboseOption } from './output-options.js';
import { unusedYesOption } from './yes-option.js';

/** The subcommands of `moult cluster`. */
export type ClusterCommandName =
  | 'abort'
  | 'check-image'
  | 'connect'
  | 'finalize'
  | 'journal'
  | 'logs'
  | 'pause'
  | 'plan'
  | 'policy'
  | 'release'
  | 'resume'
  | 'rollback'
  | 'ssh'
  | 'status'
  | 'switchover'
  | 'upgrade';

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

const json = new Option('--json', 'print the result as JSON');
const image = new Option(
  '--image <image>',
  'AMI ID, AMI name (* is a wildcard; the newest match is used) or SSM parameter',
);
const version = new Option(
  '--service-version <version>',
  'version of the service in the image; default: the running version',
);

/** The definition of the `finalize` command, shared by adopted and defined clusters. */
export const finalizeCommand: NamedCommand<'finalize'> = {
  name: 'finalize',
  says: 'finalize an upgrade if the service requires it; rollback is then impossible',
  options: [new Option('--yes', 'do not ask for confirmation'), ...resultAndEvents],
};

/** The definition of the `switchover` command, shared by adopted and defined clusters. */
export const switchoverCommand: NamedCommand<'switchover'> = {
  name: 'switchover',
  says: 'move the leader to another node; writes pause meanwhile',
  operands: { are: '[node]', says: 'default: the most advanced member that can lead' },
  options: [acceptLossOption, new Option('--yes', 'do not ask for confirmation'), ...resultAndEvents],
};

/** The commands that log in to machines, shared by adopted and defined clusters. */
export const nodeCommands: readonly NamedCommand<'logs' | 'ssh'>[] = [
  {
    name: 'logs',
    says: "print the nodes' service logs",
    operands: { are: '[node]', says: 'default: every node' },
    options: [
      new Option('-f, --follow', 'print new lines until Ctrl-C'),
      new Option('--since <time>', 'an age such as 2h, or a time such as 2026-01-31T14:05:00Z'),
      new Option('--exclude <program>', "omit this program's lines"),
    ],
  },
  {
    name: 'ssh',
    says: 'open a shell on a node, or run a command there and return its exit code',
    operands: { are: '<node-and-command...>', says: 'a node, and optionally a command after --' },
    options: [new Option('-t, --tty', 'give the command a terminal')],
  },
];

const commands: readonly NamedCommand<ClusterCommandName>[] = [
  {
    name: 'check-image',
    says: "test an image on an isolated instance with a copy of a node's data",
    options: [
      image,
      new Option('--snapshot <id>', 'use this snapshot of a data volume instead of taking one'),
      unusedYesOption,
      ...resultAndEvents,
    ],
  },
  {
    name: 'plan',
    says: 'show the planned changes, their order and the reasons; exit code 2 if there are any',
    options: [image, version, acceptLossOption, acceptDowntimeOption, json],
  },
  {
    name: 'upgrade',
    says: "replace each node's root volume with a new image, or resume an upgrade",
    options: [
      image,
      version,
      acceptLossOption,
      acceptDowntimeOption,
      unusedYesOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'rollback',
    says: 'restore the root volumes from before the last upgrade',
    options: [acceptDowntimeOption, unusedYesOption, noWrites, ...resultAndEvents],
  },
  finalizeCommand,
  switchoverCommand,
  ...pickCommands(['status', 'connect']),
  ...nodeCommands,
  ...pickCommands(['pause']),
  {
    name: 'resume',
    says: 'resume a paused or halted run',
    options: [reason, deadlineOption, acceptLossOption, unusedYesOption, noWrites, ...resultAndEvents],
  },
  ...pickCommands(['abort', 'journal']),
  {
    name: 'policy',
    says: 'print the least-privilege IAM policy for upgrades',
    options: [
      new Option(
        '--check-image',
        'include the permissions for the trial machines of upgrade and check-image',
      ),
      new Option('--part <number>', 'print one part of a policy that is too large for IAM'),
      alwaysJsonOption,
    ],
  },
  {
    name: 'release',
    says: 'delete the adoption record; the cluster keeps running',
    options: [
      new Option('--delete-snapshots', 'also delete the snapshots that upgrades created'),
      unusedYesOption,
      resultOption,
    ],
  },
];

/** How `moult` was started. */
export interface MoultInvocation {
  /** The command-line arguments after `moult`, verbatim. */
  readonly args: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  readonly services: readonly ServiceEntry[];
}

/** Adds the commands for an adopted cluster to a Commander command. */
export function addClusterCommands(
  program: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  for (const { name, says, options, operands } of commands) {
    const command = program.command(`${name} <cluster>`).description(says);
    for (const option of options) command.addOption(option);
    if (options.includes(noWrites)) command.addOption(verboseOption);
    const operand = options.includes(image) ? 'orders --image ami-0123456789abcdef0' : 'orders';
    withConfigFlags(command, adoptedSettings).addHelpText(
      'after',
      exampleText('moult cluster', name, operand),
    );
    if (operands !== undefined) command.argument(operands.are, operands.says);
    command.action(async (cluster: string) => {
      const flags: Readonly<Record<string, unknown>> = command.opts();
      // The command's implementation is loaded on demand, to keep `--help` fast.
      const { runClusterCommand: clusterWork } = await import('./run-cluster-command.js');
      ended(
        await clusterWork(name, {
          cluster,
          operands: command.args.slice(1),
          options: flags,
          ...invocation,
        }),
      );
    });
  }
}

/** Adds `moult image check`, an alias of `moult cluster check-image`. */
export function addImageCheckCommand(
  program: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  const command = program
    .command('check <image>')
    .description('alias of moult cluster check-image')
    .requiredOption('--cluster <name>', 'name of the adopted cluster');
  for (const option of [unusedYesOption, ...resultAndEvents]) command.addOption(option);
  withConfigFlags(command, adoptedSettings).action(
    async (wanted: string, flags: Readonly<Record<string, unknown>> & { readonly cluster: string }) => {
      const { runClusterCommand: clusterWork } = await import('./run-cluster-command.js');
      const options = { ...flags, image: wanted };
      ended(await clusterWork('check-image', { cluster: flags.cluster, options, ...invocation }));
    },
  );
}

import { type Command, Option } from 'commander';
import type { ServiceEntry } from '@moult/operator';
import type { Config } from '@moult/operator';
import { withConfigFlags } from '@moult/operator/flags';
import { exampleText } from './examples.js';
import { connectCommand } from './release-commands.js';
import { alwaysJsonOption, resultAndEvents, resultOption } from './output-options.js';

/** The subcommands of `moult cluster`. */
export type ClusterCommandName =
  | 'abort'
  | 'check-image'
  | 'connect'
  | 'finalize'
  | 'journal'
  | 'pause'
  | 'plan'
  | 'policy'
  | 'release'
  | 'resume'
  | 'rollback'
  | 'status'
  | 'upgrade';

/** The settings of commands for adopted clusters. The cluster's own properties come from its record. */
export const adoptedSettings: readonly (keyof Config)[] = [
  'cloud',
  'region',
  'stateBucket',
  'identityFile',
  'via',
  'settings',
];

const json = new Option('--json', 'print the result as JSON');
const noWrites = new Option('--no-writes', 'do not write a test key while nodes are out');
const reason = new Option(
  '--because <reason>',
  'the reason, which is kept in the journal',
).makeOptionMandatory();
const image = new Option(
  '--image <image>',
  'id of the image, its name (* for any text; the newest match) or an SSM parameter',
);
const version = new Option(
  '--service-version <version>',
  'version of the service in the image; default: the one that runs',
);

/** `finalize`, for adopted and defined clusters. */
export const finalizeCommand: {
  readonly name: 'finalize';
  readonly says: string;
  readonly options: readonly Option[];
} = {
  name: 'finalize',
  says: 'complete an upgrade where the service requires it; rules out a rollback',
  options: [new Option('--yes', 'do not ask for confirmation'), ...resultAndEvents],
};

const commands: readonly {
  readonly name: ClusterCommandName;
  readonly says: string;
  readonly options: readonly Option[];
  /** The operands after the cluster's name. */
  readonly operands?: { readonly are: string; readonly says: string };
}[] = [
  {
    name: 'check-image',
    says: "try an image on a separate machine, with a copy of a node's data and without access to members",
    options: [
      image,
      new Option('--snapshot <id>', 'use this snapshot of a data volume instead of taking one'),
      ...resultAndEvents,
    ],
  },
  {
    name: 'plan',
    says: 'show the planned changes, their order and the reasons; exit code 2 if there are any',
    options: [image, version, json],
  },
  {
    name: 'upgrade',
    says: "replace the nodes' root volumes by those of an image, one at a time, or resume an upgrade",
    options: [image, version, noWrites, ...resultAndEvents],
  },
  {
    name: 'rollback',
    says: 'return the nodes to their root volumes from before the last upgrade',
    options: [noWrites, ...resultAndEvents],
  },
  finalizeCommand,
  { name: 'status', says: 'show the current run and the health of every member', options: [json] },
  connectCommand,
  { name: 'pause', says: 'pause the run at its next safe point', options: [reason, resultOption] },
  {
    name: 'resume',
    says: 'resume a run that was paused or has halted',
    options: [reason, noWrites, ...resultAndEvents],
  },
  {
    name: 'abort',
    says: "end the run where it is, and restore the service's settings",
    options: [reason, noWrites, ...resultAndEvents],
  },
  {
    name: 'journal',
    says: 'print the journal of the last run',
    options: [
      new Option('--run <name>', 'print the journal of an earlier run'),
      new Option('--follow', 'print new entries until the run has ended'),
      new Option('--json', 'print each entry as a line of JSON'),
    ],
  },
  {
    name: 'policy',
    says: 'print the IAM policy with the least rights for upgrades',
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
    says: 'forget the cluster; changes nothing of it',
    options: [
      new Option('--delete-snapshots', 'delete the snapshots that upgrades have made, too'),
      resultOption,
    ],
  },
];

/** How `moult` was started. */
export interface MoultInvocation {
  /** Everything after `moult`, verbatim. */
  readonly args: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  readonly services: readonly ServiceEntry[];
}

/** Adds the commands for an adopted cluster to a Commander command. */
export function clusterCommands(
  program: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  for (const { name, says, options, operands } of commands) {
    const command = program.command(`${name} <cluster>`).description(says);
    for (const option of options) command.addOption(option);
    const operand = options.includes(image) ? 'orders --image ami-0123456789abcdef0' : 'orders';
    withConfigFlags(command, adoptedSettings).addHelpText(
      'after',
      exampleText('moult cluster', name, operand),
    );
    if (operands !== undefined) command.argument(operands.are, operands.says);
    command.action(async (cluster: string) => {
      const typed: Readonly<Record<string, unknown>> = command.opts();
      // Loaded on demand, to keep `--help` fast.
      const { runClusterCommand: clusterWork } = await import('./run-cluster-command.js');
      ended(
        await clusterWork(name, {
          cluster,
          operands: command.args.slice(1),
          options: typed,
          ...invocation,
        }),
      );
    });
  }
}

/** Adds `moult image check`, an alias of `moult cluster check-image`. */
export function imageCheckCommand(
  program: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  const command = program
    .command('check <image>')
    .description('the same as moult cluster check-image')
    .requiredOption('--cluster <name>', 'name of the adopted cluster');
  for (const option of resultAndEvents) command.addOption(option);
  withConfigFlags(command, adoptedSettings).action(
    async (wanted: string, typed: Readonly<Record<string, unknown>> & { readonly cluster: string }) => {
      const { runClusterCommand: clusterWork } = await import('./run-cluster-command.js');
      const options = { ...typed, image: wanted };
      ended(await clusterWork('check-image', { cluster: typed.cluster, options, ...invocation }));
    },
  );
}

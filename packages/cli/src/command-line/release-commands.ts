import { Option } from 'commander';
import { deadlineOption } from './deadline-option.js';
import type { ReleaseCommandName } from '@moult/operator/internal';
import { alwaysJsonOption, eventsOption, resultAndEvents, resultOption } from './output-options.js';
import { addNames } from './name-list.js';
import { rotationOptions } from './rotation-options.js';
import { unusedYesOption } from './yes-option.js';

/** The definition of a release's command, such as `upgrade` of `infra-v2`. `run-release-command.ts` implements it. */
export interface ReleaseCommand {
  readonly name: ReleaseCommandName;
  /** The description in the help text. */
  readonly says: string;
  /** The command's options in addition to the common ones. */
  readonly options: readonly Option[];
  /** The command's operands, if any, in Commander's syntax: `<name>`, `[command...]`. */
  readonly operands?: { readonly are: string; readonly says: string };
}

const jsonOption = (what: string): Option => new Option('--json', what);

/** Disables the write probe, which writes one small key to measure availability while nodes are replaced. */
export const noWrites: Option = new Option('--no-writes', 'do not write a test key while nodes are replaced');

/** Declines the backup that precedes a change by default. */
export const noBackupOption: Option = new Option('--no-backup', 'skip the backup of an irreversible change');

/** Lets a planned change lose the named state. */
export const acceptLossOption: Option = new Option(
  '--accept-loss <names>',
  'slots or data that may be lost, or tables whose deleted rows may return, separated by commas; recorded in the journal',
).argParser(addNames);

/** Lets a run stop a node although the named data is unavailable meanwhile. */
export const acceptDowntimeOption: Option = new Option(
  '--accept-downtime <names>',
  'data without a spare copy that may be unavailable while a node is stopped, separated by commas',
).argParser(addNames);

/** The reason of `pause`, `resume` and `abort`. */
export const reason: Option = new Option(
  '--because <reason>',
  'reason to record in the journal',
).makeOptionMandatory();

const keepOnFailure = new Option('--keep-on-failure', 'keep the environment if something fails');

/** Commands that create or change a cluster, in lifecycle order. */
const rolls: readonly ReleaseCommand[] = [
  {
    name: 'create',
    says: 'create the cluster, or finish creating it',
    options: [
      unusedYesOption,
      jsonOption('print the cluster and the duration of each phase as JSON'),
      eventsOption,
    ],
  },
  {
    name: 'plan',
    says: 'show the planned changes, their order and the reasons; exit code 2 if there are any',
    options: [acceptLossOption, acceptDowntimeOption, jsonOption('print the plan as JSON')],
  },
  {
    name: 'upgrade',
    says: 'upgrade the cluster to this release, or resume an upgrade',
    options: [
      noBackupOption,
      acceptLossOption,
      acceptDowntimeOption,
      unusedYesOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'rollback',
    says: 'roll back to the image from before the last upgrade',
    options: [
      new Option('--previous-release', 'roll back to the previous release instead'),
      new Option('--yes', 'do not ask for confirmation, even if writes would be lost'),
      acceptLossOption,
      acceptDowntimeOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'replace',
    says: 'replace the instances of the named nodes, and rebuild lost data',
    operands: { are: '<nodes...>', says: 'node names, as shown by status' },
    options: [
      new Option('--rebuild', 'discard the data of these nodes, and copy it from the other members'),
      new Option('--yes', 'do not ask for confirmation before a rebuild'),
      acceptLossOption,
      acceptDowntimeOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'renew-certificates',
    says: "rotate the cluster's certificates and keys, or resume a rotation",
    options: [
      ...rotationOptions,
      acceptLossOption,
      acceptDowntimeOption,
      unusedYesOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
];

const access: ReleaseCommand = {
  name: 'access',
  says: 'manage application credentials (issue NAME, list, end NAME), or enable authentication (enable)',
  operands: { are: '<what...>', says: 'issue NAME, list, end NAME or enable' },
  options: [
    new Option(
      '--prefix <prefix>',
      'key prefix or database that the application may use; default: NAME/ or NAME',
    ),
    new Option(
      '--policy <file>',
      "the application's own ACL rules, instead of a prefix, if the service has such rules",
    ),
    new Option('--days <number>', 'days until the credentials expire, at most 365; default: 90'),
    new Option(
      '--out <folder>',
      'folder to create for the credentials; default: ENVIRONMENT-CLUSTER-NAME, with a number if that exists',
    ),
    new Option('--yes', 'do not ask for confirmation'),
    jsonOption('print the result as JSON, including secrets, and write no files'),
  ],
};

const backups: readonly ReleaseCommand[] = [
  {
    name: 'backup',
    says: 'create an encrypted backup in the state bucket or as an EBS snapshot, or manage backups (list, delete ID)',
    operands: { are: '[what...]', says: 'list or delete ID; omit to create a backup' },
    options: [
      new Option('--keep-days <number>', 'days until the backup expires; default: 30'),
      new Option('--keep-ssh', 'leave SSH open to this machine afterwards'),
      new Option('--yes', 'do not ask for confirmation'),
      jsonOption('print the result as JSON'),
      eventsOption,
    ],
  },
  {
    name: 'restore',
    says: "replace all of the cluster's data with a backup, or resume a restore",
    operands: {
      are: '[backup]',
      says: 'ID of the backup (default: the newest), or a node with --from-survivor',
    },
    options: [
      new Option('--from <environment>', 'environment of the backup or the archive; default: this one'),
      new Option(
        '--from-survivor',
        'rebuild a cluster without a quorum from its most advanced member, or from the named node',
      ).conflicts(['from', 'abandon']),
      new Option(
        '--to <time>',
        'restore this point in time, such as 2026-01-31T14:05:00Z; needs pointInTimeRecovery',
      ).conflicts(['fromSurvivor', 'abandon']),
      new Option('--abandon', 'abandon an unfinished restore without undoing it'),
      new Option('--yes', 'do not ask for confirmation'),
      ...resultAndEvents,
    ],
  },
];

/** The `connect` command: a tunnel to the members for clients on the operator's machine. */
const connectCommand: ReleaseCommand = {
  name: 'connect',
  says: "open a tunnel to the members, and run a command or print the client's environment variables",
  options: [new Option('--ui', "open the service's web UI in a browser")],
  operands: { are: '[command...]', says: 'command to run while the tunnel is open, after --' },
};

/** Commands that inspect or control a run. */
const runs: readonly ReleaseCommand[] = [
  {
    name: 'status',
    says: 'show the current run and the health of every member',
    options: [jsonOption('print the result as JSON')],
  },
  {
    name: 'pause',
    says: 'pause the run at its next safe point',
    options: [reason, unusedYesOption, resultOption],
  },
  {
    name: 'resume',
    says: 'resume a paused or halted run',
    options: [
      reason,
      deadlineOption,
      new Option(
        '--format <volumes...>',
        'confirm that these volumes never held data, so that they may be formatted',
      ),
      acceptLossOption,
      unusedYesOption,
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'abort',
    says: "abort the run without rolling back, and restore the service's settings",
    options: [reason, unusedYesOption, noWrites, ...resultAndEvents],
  },
  {
    name: 'journal',
    says: 'print the journal of the last run',
    options: [
      new Option('--run <name>', 'print the journal of an earlier run'),
      new Option('--follow', 'print new entries until the run ends'),
      jsonOption('print each entry as a line of JSON'),
    ],
  },
];

/** Commands that destroy an environment, or test in a temporary one. */
const ends: readonly ReleaseCommand[] = [
  {
    name: 'destroy',
    says: 'destroy the cluster, but keep its data volumes',
    options: [
      new Option('--yes', 'do not ask for confirmation'),
      new Option('--delete-data', 'also delete the data volumes, snapshots and secrets'),
      ...resultAndEvents,
    ],
  },
  {
    name: 'test-create',
    says: 'create a cluster in a throwaway environment, and remove it',
    options: [keepOnFailure, unusedYesOption, ...resultAndEvents],
  },
  {
    name: 'test-upgrade',
    says: 'create a cluster of the previous release in a throwaway environment, upgrade it, and remove it',
    options: [keepOnFailure, unusedYesOption, ...resultAndEvents],
  },
  {
    name: 'sweep',
    says: 'remove expired throwaway environments and volume snapshots',
    options: [
      new Option('--dry-run', 'list what would be removed'),
      unusedYesOption,
      jsonOption('print the result as JSON'),
    ],
  },
];

/** Every command of a release, in the order of the help text. */
export const releaseCommands: readonly ReleaseCommand[] = [
  {
    name: 'preflight',
    says: 'check that the account meets the prerequisites; read-only',
    options: [jsonOption('print the result as JSON')],
  },
  ...rolls,
  access,
  ...backups,
  connectCommand,
  {
    name: 'outputs',
    says: 'show the addresses, ports, security group and CA certificate',
    options: [jsonOption('print the result as JSON')],
  },
  ...runs,
  ...ends,
  {
    name: 'policy',
    says: 'print the least-privilege IAM policy for operators of this cluster',
    options: [
      new Option('--account <id>', 'AWS account ID; default: the account of the current credentials'),
      new Option('--part <number>', 'print one part of a policy that is too large for IAM'),
      alwaysJsonOption,
    ],
  },
];

/** The definition of a command of an adopted or defined cluster. */
export type NamedCommand<Name> = Omit<ReleaseCommand, 'name'> & { readonly name: Name };

/** The definitions of these commands of a release, for another kind of cluster. */
export function pickCommands<Name extends ReleaseCommandName>(names: readonly Name[]): NamedCommand<Name>[] {
  return names.flatMap((name) =>
    releaseCommands.filter((one) => one.name === name).map((one) => ({ ...one, name })),
  );
}

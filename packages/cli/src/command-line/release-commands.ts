import { Option } from 'commander';
import type { ReleaseCommandName } from '@moult/operator';
import { alwaysJsonOption, eventsOption, resultAndEvents, resultOption } from './output-options.js';

/** The definition of a release's command, such as `upgrade` of `infra-v2`. `run-release-command.ts` implements it. */
export interface ReleaseCommand {
  readonly name: ReleaseCommandName;
  /** The description in the help text. */
  readonly says: string;
  /** Its options in addition to the common ones. */
  readonly options: readonly Option[];
  /** Its operands, if any, in Commander's syntax: `<name>`, `[command...]`. */
  readonly operands?: { readonly are: string; readonly says: string };
}

const jsonOption = (what: string): Option => new Option('--json', what);

/** Disables the write probe, which writes one small key to measure availability while nodes are replaced. */
const noWrites = new Option('--no-writes', 'do not write a test key while nodes are replaced');

const reason = new Option(
  '--because <reason>',
  'the reason, which is kept in the journal',
).makeOptionMandatory();

const keepOnFailure = new Option('--keep-on-failure', 'keep the environment if something fails');

/** Commands that create or change a cluster, in lifecycle order. */
const rolls: readonly ReleaseCommand[] = [
  {
    name: 'create',
    says: 'create the cluster, or finish creating it',
    options: [jsonOption('print the cluster and the duration of each part as JSON'), eventsOption],
  },
  {
    name: 'plan',
    says: 'show the planned changes, their order and the reasons; exit code 2 if there are any',
    options: [jsonOption('print the plan as JSON')],
  },
  {
    name: 'upgrade',
    says: 'upgrade the cluster to this release, or resume an upgrade',
    options: [noWrites, ...resultAndEvents],
  },
  {
    name: 'rollback',
    says: 'return the cluster to the image that it had before the last upgrade',
    options: [
      new Option(
        '--previous-release',
        'go to the previous release, whichever image the last upgrade started from',
      ),
      new Option('--yes', 'do not ask for confirmation where writes would be lost'),
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'replace',
    says: 'give the named nodes a new machine; rebuild one that has lost its data from the others',
    operands: { are: '<nodes...>', says: 'nodes, as status names them' },
    options: [
      new Option('--rebuild', 'discard the data of these nodes, and copy it from the other members'),
      new Option('--yes', 'do not ask for confirmation before a rebuild'),
      noWrites,
      ...resultAndEvents,
    ],
  },
  {
    name: 'renew-certificates',
    says: "renew the cluster's certificates and keys while it runs, or resume a renewal",
    options: [
      new Option('--undo', 'return to the certificates and keys from before an unfinished renewal'),
      new Option('--reread', 'renew nothing; replace every node, so that it reads what is stored'),
      new Option('--rpc-tls', 'renew nothing; have members use TLS for RPC, in two rounds'),
      new Option('--authority', 'replace the certificate authority, if the service rotates it separately'),
      new Option(
        '--applications-ready',
        'continue a renewal that waits for applications: all of them have the new ca.pem',
      ),
      new Option('--passwords', 'renew only the passwords of the users that Moult created in the service'),
      noWrites,
      ...resultAndEvents,
    ],
  },
];

const access: ReleaseCommand = {
  name: 'access',
  says: 'issue access to an application, list what was issued, end it, or have members ask for a login',
  operands: { are: '<what...>', says: 'issue NAME, list, end NAME or enable' },
  options: [
    new Option('--prefix <prefix>', 'beginning of the keys that the application may use; default: NAME/'),
    new Option('--days <number>', 'days until the access ends, 365 at most; default: 90'),
    new Option('--out <folder>', 'new folder for the files; default: ENVIRONMENT-SERVICE-NAME'),
    new Option('--yes', 'do not ask for confirmation'),
    jsonOption('print the result as JSON, keys included, and write no files'),
  ],
};

const backups: readonly ReleaseCommand[] = [
  {
    name: 'backup',
    says: 'store an encrypted backup in the state bucket, list the backups, or delete one',
    operands: { are: '[what...]', says: 'nothing, list or delete ID' },
    options: [
      new Option('--keep-days <number>', 'days until the backup expires; default: 30'),
      new Option('--yes', 'do not ask for confirmation'),
      jsonOption('print the result as JSON'),
      eventsOption,
    ],
  },
  {
    name: 'restore',
    says: "replace all of the cluster's data by a backup, or resume a restore",
    operands: { are: '[backup]', says: 'ID of the backup; default: the newest' },
    options: [
      new Option('--from <environment>', 'the environment that has the backup; default: this one'),
      new Option('--abandon', 'end an unfinished restore where it is'),
      new Option('--yes', 'do not ask for confirmation'),
      ...resultAndEvents,
    ],
  },
];

/** The `connect` command: a tunnel to the members for clients on the operator's machine. */
export const connectCommand: ReleaseCommand & { readonly name: 'connect' } = {
  name: 'connect',
  says: "open a tunnel to the members and run a command in it, or print the variables that the service's own command line reads",
  options: [new Option('--ui', "open the service's page in a browser")],
  operands: { are: '[command...]', says: 'command to run while the tunnel is open, after --' },
};

/** Commands that inspect or control a run. */
const runs: readonly ReleaseCommand[] = [
  {
    name: 'status',
    says: 'show the current run and the health of every member',
    options: [jsonOption('print the result as JSON')],
  },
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
      jsonOption('print each entry as a line of JSON'),
    ],
  },
];

/** Commands that destroy an environment, or test in a temporary one. */
const ends: readonly ReleaseCommand[] = [
  {
    name: 'destroy',
    says: 'remove the cluster; its data volumes are kept',
    options: [
      new Option('--yes', 'do not ask for confirmation'),
      new Option('--delete-data', 'delete the data volumes, snapshots and secrets, too'),
      ...resultAndEvents,
    ],
  },
  {
    name: 'test-create',
    says: 'create a cluster in a throwaway environment, and remove it',
    options: [keepOnFailure, ...resultAndEvents],
  },
  {
    name: 'test-upgrade',
    says: 'create a cluster of the previous release in a throwaway environment, upgrade it, and remove it',
    options: [keepOnFailure, ...resultAndEvents],
  },
  {
    name: 'sweep',
    says: 'remove expired throwaway environments and volume snapshots',
    options: [new Option('--dry-run', 'only list them'), jsonOption('print the result as JSON')],
  },
];

/** Every command of a release, in the order of the help text. */
export const releaseCommands: readonly ReleaseCommand[] = [
  {
    name: 'preflight',
    says: 'check whether the account has everything that a cluster needs; changes nothing',
    options: [jsonOption('print the result as JSON')],
  },
  ...rolls,
  access,
  ...backups,
  connectCommand,
  {
    name: 'outputs',
    says: 'show what applications and other stacks need: addresses, ports, security group, authority',
    options: [jsonOption('print the result as JSON')],
  },
  ...runs,
  ...ends,
  {
    name: 'policy',
    says: 'print the IAM policy with the least rights for operators of this cluster',
    options: [
      new Option('--account <id>', 'id of the AWS account; default: that of the credentials'),
      new Option('--part <number>', 'print one part of a policy that is too large for IAM'),
      alwaysJsonOption,
    ],
  },
];

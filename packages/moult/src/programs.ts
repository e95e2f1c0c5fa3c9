import { probePrograms, releasePrograms } from './built-in.js';

/** A subcommand of `moult`. */
export interface Program {
  readonly name: string;
  /** The subcommand's one-line description in the help text. */
  readonly says: string;
  /** The module that implements the subcommand, relative to the repository root and without an extension. */
  readonly main: string;
  /** Arguments to put before the user's, if the module implements several subcommands. */
  readonly begins?: readonly string[];
  /** The operands to show in the short help text. Omit to list the subcommand only in `moult help all`. */
  readonly operands?: string;
}

function cliProgram(name: string, says: string, operands?: string): Program {
  return {
    name,
    says,
    main: 'packages/cli/src/embedded-main',
    begins: [name],
    ...(operands === undefined ? {} : { operands }),
  };
}

/** Everything that `moult` starts, in the order of the help text. It is internal: the paths change between versions. */
export const programs: readonly Program[] = [
  cliProgram('init', 'write moult.config.ts, or a CI workflow', 'SERVICE'),
  {
    name: 'rehearse',
    says: 'try your change on a local cloud, under traffic',
    main: 'packages/rehearsal/src/rehearse/main',
    operands: '[ENV]',
  },
  cliProgram('build', 'build and boot-test the image, and pin it', '[ENV]'),
  cliProgram('plan', 'show what apply would change', 'ENV'),
  cliProgram('apply', 'create or upgrade the cluster', 'ENV'),
  cliProgram('status', 'show the current run and the health of every member', 'ENV'),
  cliProgram('rollback', 'roll back to the previous definition and image', 'ENV'),
  cliProgram('connect', 'open a tunnel to the members', 'ENV'),
  cliProgram('destroy', 'destroy the cluster, but keep its data', 'ENV'),
  cliProgram('list', 'list the clusters and their environments', ''),
  cliProgram('finalize', 'finalize an upgrade; rollback is then impossible'),
  cliProgram('repair', 'replace failed nodes'),
  cliProgram('replace', 'replace the instances of named nodes, and rebuild lost data'),
  cliProgram('switchover', 'move the leader to another node'),
  cliProgram('pause', 'pause the run at its next safe point'),
  cliProgram('resume', 'resume a paused or halted run'),
  cliProgram('abort', 'abort the run without rolling back'),
  cliProgram('journal', 'print the journal of the last run'),
  cliProgram('logs', "print the nodes' service logs"),
  cliProgram('ssh', 'open a shell on a node, or run a command there'),
  cliProgram('outputs', 'show addresses, ports and the security group'),
  cliProgram('access', 'issue and revoke credentials for applications'),
  cliProgram('backup', 'store, list and delete backups'),
  cliProgram('restore', 'replace all data with a backup'),
  cliProgram('snapshot', 'decrypt a snapshot that an upgrade saved on this machine'),
  cliProgram('renew-certificates', 'rotate certificates and keys'),
  cliProgram('sweep', 'remove expired volume snapshots and throwaway environments'),
  cliProgram('preflight', 'check that the account meets the prerequisites'),
  cliProgram('policy', 'print the IAM policy for operators'),
  cliProgram('adopt', 'record a cluster that Moult did not create, for upgrades'),
  cliProgram('service', 'check a service that is described in a file'),
  cliProgram('cluster', 'upgrade an adopted cluster'),
  cliProgram('image', 'build, test, list and remove machine images'),
  cliProgram('report', 'show and compare reports of rehearsals and upgrades'),
  {
    name: 'completion',
    says: 'print a completion script for bash or zsh',
    main: 'packages/moult/src/completion-main',
  },
  ...releasePrograms,
  {
    name: 'local-cloud',
    says: 'run a local EC2 endpoint whose instances are containers',
    main: 'packages/local-cloud/src/main',
  },
  ...probePrograms,
  {
    name: 'history-checker',
    says: 'check a history of operations for lost writes and linearizability',
    main: 'packages/history-checker/src/main',
  },
];

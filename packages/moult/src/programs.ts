import { buildCommand, catalogue, type ClusterCommand, hasCommand } from '@moult/operator/internal/catalogue';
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
}

function cliProgram(name: string, says: string): Program {
  return { name, says, main: 'packages/cli/src/embedded-main', begins: [name] };
}

function listCommands(group: ClusterCommand['group']): readonly Program[] {
  return catalogue
    .filter((one) => one.group === group && hasCommand('defined', one))
    .map(({ name, summary }) => cliProgram(name, summary));
}

/** Everything that `moult` starts, under the headings of `moult help all`. */
export const groups: Readonly<Record<string, readonly Program[]>> = {
  'Define and test': [
    cliProgram('init', 'write moult.config.ts, or a CI workflow'),
    cliProgram('list', 'list the clusters and their environments'),
    {
      name: 'rehearse',
      says: 'try your change on a local cloud, under traffic',
      main: 'packages/rehearsal/src/rehearse/main',
    },
    cliProgram(buildCommand.name, buildCommand.summary),
  ],
  'Change a cluster': listCommands('Change'),
  'Inspect a cluster': listCommands('Inspect'),
  'Control a run': listCommands('Control a run'),
  'Data and credentials': [
    ...listCommands('Data and credentials'),
    cliProgram('snapshot', 'decrypt a snapshot that an upgrade saved on this machine'),
  ],
  'Adopted clusters': [
    cliProgram('adopt', 'record a cluster that Moult did not create, for upgrades'),
    cliProgram('cluster', 'upgrade an adopted cluster'),
    cliProgram('service', 'check a service that is described in a file'),
  ],
  'Account setup and ready-made releases': releasePrograms,
  Tools: [
    cliProgram('image', 'build, test, list and remove machine images'),
    cliProgram('report', 'show and compare reports of rehearsals and upgrades'),
    {
      name: 'completion',
      says: 'print a completion script for bash or zsh',
      main: 'packages/moult/src/completion-main',
    },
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
  ],
};

/** The programs of all groups. The list is internal: the paths change between versions. */
export const programs: readonly Program[] = Object.values(groups).flat();

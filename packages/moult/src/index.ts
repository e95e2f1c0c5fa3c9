import { probePrograms, releasePrograms } from './built-in.js';

/** A subcommand of `moult`. */
export interface Program {
  readonly name: string;
  /** Its line in the help text. */
  readonly says: string;
  /** Its module, relative to the repository root and without an extension. */
  readonly main: string;
  /** Arguments to put before the user's, if the module implements several subcommands. */
  readonly begins?: readonly string[];
}

/** Everything that `moult` starts, in the order of the help text. */
export const programs: readonly Program[] = [
  ...releasePrograms,
  {
    name: 'cluster',
    says: 'upgrade an adopted cluster',
    main: 'packages/cli/src/main',
    begins: ['cluster'],
  },
  {
    name: 'image',
    says: 'build, test and keep machine images',
    main: 'packages/cli/src/main',
    begins: ['image'],
  },
  {
    name: 'report',
    says: 'show and compare reports of rehearsals and upgrades',
    main: 'packages/cli/src/main',
    begins: ['report'],
  },
  {
    name: 'adopt',
    says: 'record a cluster that Moult did not create, for upgrades',
    main: 'packages/cli/src/main',
    begins: ['adopt'],
  },
  {
    name: 'rehearse',
    says: 'create, upgrade, check and destroy a cluster on this machine',
    main: 'e2e/src/rehearse/main',
  },
  {
    name: 'local-cloud',
    says: 'run an EC2 endpoint on this machine whose instances are real machines',
    main: 'packages/local-cloud/src/main',
  },
  ...probePrograms,
  {
    name: 'history-checker',
    says: 'check a history of operations for lost writes and linearizability',
    main: 'packages/history-checker/src/main',
  },
];

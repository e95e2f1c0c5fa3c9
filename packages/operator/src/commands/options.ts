import type { OptionDeclaration, Declaration } from './command.js';

/** `--yes` of a command with a confirmation prompt. */
export const yesOption: OptionDeclaration = { flags: '--yes', says: 'do not ask for confirmation' };

/** `--yes` of a command that changes something without a prompt, so that a script can pass it to every such command. */
export const unusedYesOption: OptionDeclaration = {
  flags: '--yes',
  says: 'no effect: this command asks for no confirmation',
};

/** Disables the write probe, which writes one small key to measure availability while nodes are replaced. */
export const noWritesOption: OptionDeclaration = {
  flags: '--no-writes',
  says: 'do not write a test key while nodes are replaced',
};

/** Runs a rehearsal's clients during a run. */
export const verifyWritesOption: OptionDeclaration = {
  flags: '--verify-writes',
  says: 'write test keys throughout the run, and fail if one is lost; only for adopted clusters',
  spellings: ['defined', 'adopted'],
};

/** Declines the backup that precedes a change by default. */
export const noBackupOption: OptionDeclaration = {
  flags: '--no-backup',
  says: 'skip the backup of an irreversible change',
  spellings: ['defined', 'release'],
};

/** Lets a planned change lose the named state. */
export const acceptLossOption: OptionDeclaration = {
  flags: '--accept-loss <names>',
  says: 'slots or data that may be lost, or tables whose deleted rows may return, separated by commas; recorded in the journal',
  value: 'names',
};

/** Lets a run stop a node although the named data is unavailable meanwhile. */
export const acceptDowntimeOption: OptionDeclaration = {
  flags: '--accept-downtime <names>',
  says: 'data without a spare copy that may be unavailable while a node is stopped, separated by commas',
  value: 'names',
};

/** The options of every command that replaces nodes. */
export const rolloutOptions: readonly OptionDeclaration[] = [
  acceptLossOption,
  acceptDowntimeOption,
  noWritesOption,
];

/** The reason of `pause`, `resume` and `abort`. */
export const becauseOption: OptionDeclaration = {
  flags: '--because <reason>',
  says: 'reason to record in the journal',
  isRequired: true,
};

/** The record that `requireRehearsal` asks for. */
export const rehearsalOption: OptionDeclaration = {
  flags: '--rehearsal <file>',
  says: 'rehearsal record from another machine or CI job',
  spellings: ['defined'],
};

/** The target image of an adopted cluster without a definition. */
export const imageOption: OptionDeclaration = {
  flags: '--image <image>',
  says: 'AMI ID, AMI name (* is a wildcard; the newest match is used) or SSM parameter',
  spellings: ['adopted'],
};

/** The targets of an adopted cluster whose Auto Scaling group replaces its members. */
export const groupOptions: readonly OptionDeclaration[] = [
  {
    flags: '--template-version <number>',
    says: 'replace the members through their Auto Scaling group, which must launch this version of its template (experimental)',
    spellings: ['adopted'],
  },
  {
    flags: '--launch-configuration <name>',
    says: 'like --template-version, for a group that has this launch configuration',
    spellings: ['adopted'],
  },
];

/** The version in that image. */
export const serviceVersionOption: OptionDeclaration = {
  flags: '--service-version <version>',
  says: 'version of the service in the image; default: the running version',
  spellings: ['adopted'],
};

/** The traits of a command that replaces or restarts nodes, and so runs for minutes. */
export const longChange: Pick<Declaration, 'credentials' | 'json' | 'progress'> = {
  json: 'result',
  progress: 'steps',
  credentials: 'to-last',
};

/** The traits of a release's command that runs in a throwaway environment. */
export const throwawayTest: Omit<Declaration, 'name' | 'summary'> = {
  group: 'Inspect',
  clusters: ['provisioned'],
  spellings: ['release'],
  options: [
    {
      flags: '--keep-on-failure',
      says: 'keep the environment if something fails',
    },
    unusedYesOption,
  ],
  json: 'result',
  progress: 'events',
  environment: 'throwaway',
  credentials: 'to-last',
};

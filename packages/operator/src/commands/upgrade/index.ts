import type { AdoptedOptions } from '../../adopted/managed-adopted.js';
import type { Command } from '../command.js';
import {
  groupOptions,
  imageOption,
  longChange,
  noBackupOption,
  rolloutOptions,
  serviceVersionOption,
  unusedYesOption,
  verifyWritesOption,
} from '../options.js';

/** The request of `upgrade`. */
export interface CommandRequest extends AdoptedOptions {
  /** False declines the backup before a step that `rollback` cannot undo. */
  readonly backup?: boolean;
}

/** The command `upgrade`. */
export const upgradeCommand: Command<CommandRequest> = {
  name: 'upgrade',
  group: 'Change',
  summary: 'upgrade the cluster to this release, or resume an upgrade',
  says: {
    adopted: "replace each node's root volume, or each member through its group, or resume an upgrade",
  },
  example: { adopted: '--image ami-0123456789abcdef0' },
  clusters: ['provisioned', 'adopted'],
  spellings: ['release', 'adopted'],
  options: [
    imageOption,
    ...groupOptions,
    serviceVersionOption,
    noBackupOption,
    ...rolloutOptions,
    verifyWritesOption,
    unusedYesOption,
  ],
  ...longChange,
  checks: 'required',
  admission: 'upgrade',
  load: () => import('./run.js'),
};

import type { PolicyDocument } from '@moult/aws/internal';
import type { Command } from '../command.js';

/** The request of `policy`. */
export interface CommandRequest {
  /** The twelve-digit AWS account id. Default: that of the current credentials, or a wildcard if there are none. */
  readonly account?: string | undefined;
  /** Number of the part to print, from 1. Omit for the whole policy. */
  readonly part?: number | undefined;
  /** Returns the additional policy for copying and tagging pinned images. */
  readonly images?: boolean | undefined;
  /** Includes the permissions for trial machines, which a definition always needs. */
  readonly checkImage?: true;
}

/** The command `policy`. */
export const policyCommand: Command<CommandRequest, PolicyDocument> = {
  name: 'policy',
  group: 'Inspect',
  summary: 'print the IAM policy for operators',
  says: {
    default: 'print the least-privilege IAM policy for operators of this cluster',
    adopted: 'print the least-privilege IAM policy for upgrades',
  },
  clusters: ['provisioned', 'adopted'],
  options: [
    {
      flags: '--account <id>',
      says: 'AWS account ID; default: the account of the current credentials',
      spellings: ['defined', 'release'],
    },
    {
      flags: '--check-image',
      says: 'include the permissions for the trial machines of upgrade and check-image',
      spellings: ['adopted'],
    },
    {
      flags: '--part <number>',
      says: 'print one part of a policy that is too large for IAM',
      value: 'count',
    },
    {
      flags: '--images',
      says: 'print the additional policy for build --locked and for kmsKey',
      spellings: ['defined'],
    },
  ],
  json: 'always',
  scope: 'whole',
  admission: 'read',
  load: () => import('./run.js'),
};

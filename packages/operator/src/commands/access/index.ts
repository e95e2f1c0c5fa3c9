import type { AccessOptions } from './access-request.js';
import type { AccessResult } from './run.js';
import type { Command } from '../command.js';
import { yesOption } from '../options.js';

/** The request of `access`. */
export interface CommandRequest extends AccessOptions {
  /** The verb, and the application's name. */
  readonly what: readonly string[];
}

/** The command `access`. */
export const accessCommand: Command<CommandRequest, AccessResult> = {
  name: 'access',
  group: 'Data and credentials',
  summary: 'issue and revoke credentials for applications',
  says: {
    default: 'manage application credentials (issue NAME, list, end NAME), or enable authentication (enable)',
  },
  example: { default: 'issue orders-api' },
  clusters: ['provisioned'],
  operands: { key: 'what', are: '<what...>', says: 'issue NAME, list, end NAME or enable' },
  options: [
    {
      flags: '--prefix <prefix>',
      says: 'key prefix or database that the application may use; default: NAME/, NAME. or NAME',
    },
    {
      flags: '--policy <file>',
      says: "the application's own ACL rules, instead of a prefix, if the service has such rules",
      value: 'file',
    },
    { flags: '--monitoring', says: "a login that can read the service's metrics, and no data" },
    {
      flags: '--days <number>',
      says: 'days until the credentials expire, at most 365; default: 90',
      value: 'number',
    },
    {
      flags: '--out <folder>',
      says: 'folder to create for the credentials; default: ENVIRONMENT-CLUSTER-NAME, with a number if that exists',
    },
    {
      flags: '--earlier',
      says: "with end: keep the application's newest login, and revoke its earlier ones",
    },
    yesOption,
    { flags: '--json', says: 'print the result as JSON, including secrets, and write no files' },
  ],
  admission: ({ what: [verb] }) =>
    verb === 'list' ? 'read' : verb === 'enable' ? 'enable-access' : 'grant-access',
  load: () => import('./run.js'),
};

import type { AdmissionRows } from '../../state/operation.js';
import type { RenewalMode } from '../api.js';
import type { Command, RunOptions } from '../command.js';
import { rolloutOptions, unusedYesOption, longChange } from '../options.js';

/** The request of `renew-certificates`. */
export type CommandRequest = RunOptions &
  Readonly<Partial<Record<RenewalFlag, boolean>>> & { readonly removeAgents?: readonly string[] | undefined };

/** The flags that select what is rotated. */
export type RenewalFlag =
  | 'applicationsReady'
  | 'authority'
  | 'meshCa'
  | 'passwords'
  | 'reread'
  | 'resetLogins'
  | 'rpcTls'
  | 'undo';

/** The mode of each flag. The first one that is given counts. */
export const renewalModes: readonly (readonly [RenewalFlag, RenewalMode])[] = [
  ['undo', 'undo'],
  ['reread', 'reread'],
  ['rpcTls', 'rpc-tls'],
  ['authority', 'authority'],
  ['meshCa', 'mesh-ca'],
  ['applicationsReady', 'applications-ready'],
  ['passwords', 'passwords'],
  ['resetLogins', 'reset-logins'],
];

/** The mode of a request. Pure. */
export function selectMode(request: CommandRequest): RenewalMode {
  return renewalModes.find(([flag]) => request[flag] === true)?.[1] ?? 'renew';
}

/** Two modes replace expired certificates instead of rotating, if there are any. */
const rowsByMode: Readonly<Partial<Record<RenewalMode, AdmissionRows>>> = {
  renew: ['rotate', 'replace-expired'],
  'applications-ready': ['rotate', 'replace-expired'],
  passwords: 'rotate-passwords',
  'reset-logins': 'reset-logins',
};

/** The command `renew-certificates`. */
export const renewCertificatesCommand: Command<CommandRequest> = {
  name: 'renew-certificates',
  group: 'Data and credentials',
  summary: 'rotate certificates, keys and passwords, or repair logins',
  says: { default: "rotate the cluster's certificates and keys, or resume a rotation" },
  clusters: ['provisioned'],
  options: [
    { flags: '--undo', says: 'roll back an unfinished rotation' },
    { flags: '--reread', says: 'only replace every node, so that it loads the stored secrets' },
    { flags: '--rpc-tls', says: 'only enable TLS for RPC; replaces every node twice' },
    {
      flags: '--authority',
      says: 'rotate the certificate authority (CA), if the service rotates it separately',
    },
    { flags: '--mesh-ca', says: 'only rotate the CA of the service mesh, which certifies client agents' },
    { flags: '--applications-ready', says: 'confirm that all applications have the new files, and continue' },
    {
      flags: '--remove-agents <names>',
      says: 'first remove these dead agents, separated by commas',
      value: 'names',
    },
    { flags: '--passwords', says: 'rotate only the passwords of the users that Moult created' },
    { flags: '--reset-logins', says: 'only make the members accept the stored passwords and tokens again' },
    ...rolloutOptions,
    unusedYesOption,
  ],
  ...longChange,
  admission: (request) => rowsByMode[selectMode(request)] ?? 'rotate',
  load: () => import('./run.js'),
};

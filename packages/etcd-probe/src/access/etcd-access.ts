import { openAuthClient, type EtcdReach } from './reach.js';
import { listGrants } from './grants.js';
import { demandLogin } from './demand-login.js';
import { endAccess } from './end.js';
import { issueAccess } from './issue.js';
import { renewPasswords } from './renew-passwords.js';

/** Access control for etcd: authentication, passwords, and the certificates of applications. */
export const etcdAccess: {
  /** Whether authentication is enabled. */
  readonly isAsked: (reach: EtcdReach) => Promise<boolean>;
  readonly issue: typeof issueAccess;
  readonly list: typeof listGrants;
  readonly end: typeof endAccess;
  readonly demandLogin: typeof demandLogin;
  readonly renewPasswords: typeof renewPasswords;
} = {
  isAsked: async (reach) => (await openAuthClient(reach)).isOn(),
  issue: issueAccess,
  list: listGrants,
  end: endAccess,
  demandLogin,
  renewPasswords,
};

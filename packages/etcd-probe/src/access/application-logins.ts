import type { ApplicationLogin, ApplicationLogins } from '@moult/service';
import { operatorSecretNames } from '../secrets/access-authority.js';
import { removeUser } from './end.js';
import { grantText, readGrant } from './grant.js';
import { listGrants } from './grants.js';
import { roleOf } from './issue.js';
import { openAuthClient } from './reach.js';

/** An application has one user, with its own name, for all of its certificates. */
export const applicationLogins: ApplicationLogins = {
  grantPrefix: operatorSecretNames.application(''),
  readPrefix: (grant) => readGrant('an application', grant).prefix,
  list: async ({ reach, operators }) => {
    const auth = await openAuthClient(reach);
    const grants = await listGrants(operators);
    const logins: ApplicationLogin[] = [];
    for (const name of await auth.listUsers()) {
      // The read-only login of operators has a role that is named in the same way.
      if (name === 'operator') continue;
      if ((await auth.rolesOf(name))?.includes(roleOf(name)) !== true) continue;
      // A restore gives the user the permissions of the current grant, so the backup's record is outdated.
      const current = grants.find((grant) => grant.name === name);
      logins.push({ id: name, application: name, ...(current && { grant: grantText(current) }) });
    }
    return logins;
  },
  revoke: async ({ reach }, logins) => {
    const auth = await openAuthClient(reach);
    for (const { id } of logins) await removeUser(auth, id);
  },
};

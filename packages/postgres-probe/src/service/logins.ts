import { memberDeadlineMs, tryLogin } from '@moult/member-probe/internal';
import type { ClusterConnection, LoginSupport } from '@moult/service';
import { resolveDatabaseAccess, openPatroni, passwordNames } from '../client/member.js';
import { checkWriteAccess } from '../client/patroni.js';
import { PatroniRefused, PostgresRefused } from '../client/refusal.js';
import { type DatabaseAccess, runInSession } from '../client/session.js';
import { resetPasswords } from './passwords.js';

/** The SQLSTATE of a wrong or expired password. */
const invalidPassword = '28P01';

/** The deadline (ms) of a login. It exceeds that of a health check, because a test that times out proves nothing. */
const loginMs = 10_000;

/** Tests the passwords of the superuser, of replication and of Patroni's API, and resets them as root on the nodes. */
export const logins: LoginSupport = {
  list: async ({ reach, secrets }) => {
    const { superuser, replication, api } = passwordNames;
    const password = (await secrets.read([replication])).get(replication) ?? '';
    return [
      {
        user: 'postgres',
        parameter: `${secrets.path}/${superuser}`,
        neededFor: ['health'],
        isAccepted: (node) => tryDatabase(reach, node, {}),
      },
      {
        user: 'replicator',
        parameter: `${secrets.path}/${replication}`,
        // A standby keeps streaming after a change, and fails only when it reconnects.
        neededFor: ['restart'],
        isAccepted: (node) => tryDatabase(reach, node, { user: 'replicator', password }),
      },
      {
        user: 'operator',
        parameter: `${secrets.path}/${api}`,
        neededFor: ['restart'],
        isAccepted: (node) => tryPatroni(reach, node),
      },
    ];
  },
  reset: resetPasswords,
};

async function tryDatabase(
  reach: ClusterConnection,
  node: string,
  login: Partial<Pick<DatabaseAccess, 'password' | 'user'>>,
): Promise<boolean> {
  const access = { ...(await resolveDatabaseAccess(reach, node)), ...login };
  const options = {
    asked: { member: node, question: 'login' },
    deadlineMs: memberDeadlineMs(reach, loginMs),
  };
  return tryLogin(
    runInSession(access, options, () => Promise.resolve()),
    (error) => error instanceof PostgresRefused && error.code === invalidPassword,
  );
}

async function tryPatroni(reach: ClusterConnection, node: string): Promise<boolean> {
  return tryLogin(
    checkWriteAccess(await openPatroni(reach, node), { deadlineMs: memberDeadlineMs(reach, loginMs) }),
    (error) => error instanceof PatroniRefused && error.status === 401,
  );
}

import { randomBytes } from 'node:crypto';
import {
  chooseDatabaseGrant,
  monitoringGrant,
  readDatabasePrefix,
  readSecret,
} from '@moult/member-probe/internal';
import { readAuthorityEnd } from '@moult/member-probe/internal/certificates';
import type {
  AccessGrant,
  AccessRefused,
  ApplicationAccess,
  ApplicationLogins,
  ClusterConnection,
  SecretStore,
} from '@moult/service';
import { z } from 'zod';
import { port, secretNames } from '../client/connect.js';
import { keyStore } from '../client/keys.js';
import { acknowledged, type Login, majority } from '../client/member.js';
import { connectToPrimary } from '../client/primary.js';
import { ensureMonitoringRole } from './monitoring-role.js';
import { newPassword } from './secrets.js';

/** An operator-only secret `database-NAME` holds the name of that application's database, or {@link monitoringGrant}. */
export const grantPrefix = 'database-';

const reservedDatabases: readonly string[] = ['admin', 'config', 'local', keyStore.database];

/** Creates a new user for an application, which may read and write one database, or only read metrics. */
async function createApplicationUser(
  connection: ClusterConnection,
  { name, database }: { readonly name: string; readonly database: string },
): Promise<Login> {
  const login = { username: `${name}-${randomBytes(4).toString('hex')}`, password: newPassword() };
  const send = {
    createUser: login.username,
    pwd: login.password,
    roles: [
      database === monitoringGrant
        ? await ensureMonitoringRole(connection)
        : { role: 'readWrite', db: database },
    ],
    mechanisms: ['SCRAM-SHA-256'],
    customData: { moultApplication: name },
    writeConcern: majority,
  };
  await (await connectToPrimary(connection, 'admin')).run({ send, reply: acknowledged });
  return login;
}

const usersReply = z.object({
  users: z.array(z.object({ user: z.string(), customData: z.object({ moultApplication: z.string() }) })),
});

const logins: ApplicationLogins = {
  grantPrefix,
  readPrefix: readDatabasePrefix,
  list: async ({ reach }) => {
    const send = { usersInfo: 1, filter: { 'customData.moultApplication': { $type: 'string' } } };
    const { users } = await (await connectToPrimary(reach, 'admin')).run({ send, reply: usersReply });
    return users.map(({ user, customData }) => ({ id: user, application: customData.moultApplication }));
  },
  revoke: async (context, revoked) => {
    const admin = await connectToPrimary(context.reach, 'admin');
    // MongoDB refuses to drop a user that does not exist.
    for (const { id } of await logins.list(context))
      if (revoked.some((one) => one.id === id))
        await admin.run({ send: { dropUser: id, writeConcern: majority }, reply: acknowledged });
  },
};

/** Gives each application its own database. `--prefix` names it; the default is the application's name. */
export const access: ApplicationAccess = {
  isAsked: () => Promise.resolve(true),
  enable: () => Promise.resolve({ kind: 'unchanged' }),
  membersEnd: readAuthorityEnd,
  takesMonitoring: true,
  logins,
  list: async (operators) =>
    [...(await listApplicationDatabases(operators))].map(([name, one]) => grantOf(name, one)),
  issue: async ({ reach, operators, description }, wanted) => {
    const { name, daysSaid } = wanted;
    if (daysSaid === true) return refused('--days: a MongoDB password does not expire.');
    const database = chooseDatabaseGrant(wanted, (await listApplicationDatabases(operators)).get(name));
    if (typeof database !== 'string') return database;
    const isMonitoring = database === monitoringGrant;
    if (!isMonitoring && !isUsable(database))
      return refused(`An application cannot use the database "${database}": name another one with --prefix.`);
    // Record the grant before creating the user, so that an interruption cannot leave a user that `access list` does not show.
    await operators.replace(grantPrefix + name, database);
    const { username, password } = await createApplicationUser(reach, { name, database });
    const addresses = description.nodes.map(({ serviceAddress }) => `${serviceAddress}:${String(port)}`);
    const options = `replicaSet=${description.cluster}&authSource=admin&tls=true`;
    const files = {
      'ca.pem': await readSecret(reach, secretNames.ca),
      uri: `mongodb://${username}:${password}@${addresses.join(',')}/${isMonitoring ? '' : database}?${options}`,
    };
    return { kind: 'issued', grant: grantOf(name, database), login: username, files, addresses };
  },
  end: async (context, name) => {
    const { operators } = context;
    if (!(await listApplicationDatabases(operators)).has(name))
      return refused('No application has access under this name.', { command: 'access', args: 'list' });
    const own = (await logins.list(context)).filter(({ application }) => application === name);
    await context.recordRevocation?.(own.map(({ id }) => id));
    await logins.revoke(context, own);
    await operators.delete([grantPrefix + name]);
    return { kind: 'ended' };
  },
};

/** Database names by application. */
async function listApplicationDatabases(operators: SecretStore): Promise<ReadonlyMap<string, string>> {
  const names = (await operators.list()).filter((name) => name.startsWith(grantPrefix));
  return new Map(
    [...(await operators.read(names))].map(([name, one]) => [name.slice(grantPrefix.length), one]),
  );
}

function isUsable(database: string): boolean {
  return /^[\w-]{1,63}$/.test(database) && !reservedDatabases.includes(database.toLowerCase());
}

function grantOf(name: string, database: string): AccessGrant {
  const may =
    database === monitoringGrant ? 'read statistics and settings' : `read and write the database ${database}`;
  return { name, may, ends: null };
}

function refused(because: string, next?: AccessRefused['next']): AccessRefused {
  return { kind: 'refused', because, ...(next === undefined ? {} : { next }) };
}

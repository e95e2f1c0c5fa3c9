import { randomBytes } from 'node:crypto';
import { readSecret } from '@moult/member-probe/internal';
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
import { memberOf, port, secretNames } from '../client/connect.js';
import { select } from '../client/facts.js';
import { type CqlMember, levels, literal } from '../client/member.js';
import { mayChangeSchema, mixedVersions, replication, runAll } from '../client/schema.js';
import { credentialsFile } from './client.js';
import { newPassword } from './secrets.js';

/** An operator-only secret `keyspace-NAME` holds the name of that application's keyspace. */
export const grantPrefix = 'keyspace-';

/** Matches the keyspace names that an application may use: those that need no quoting, except Cassandra's and Moult's own. */
const usableKeyspace = /^(?!(system|moult)(_|$))[a-z][a-z\d_]{0,47}$/;

/** Matches the roles that `issue` creates, and captures the application's name. */
const issuedRole = /^([a-z][a-z\d-]*)\.[\da-f]{8}$/;

const logins: ApplicationLogins = {
  grantPrefix,
  readPrefix: (keyspace) => keyspace,
  list: async ({ reach }) => {
    const admin = await connectAsSuperuser(reach);
    const roles = await admin.run({
      ...select('system_auth.roles', z.object({ role: z.string() })),
      level: levels.quorum,
    });
    return roles.flatMap(({ role }) => {
      const application = issuedRole.exec(role)?.[1];
      return application === undefined ? [] : [{ id: role, application }];
    });
  },
  revoke: async ({ reach }, revoked) => {
    await runAll(
      await connectAsSuperuser(reach),
      revoked.map(({ id }) => `DROP ROLE IF EXISTS ${literal(id)}`),
    );
  },
};

/** Gives each application its own keyspace. `--prefix` names it; the default is the application's name, with underscores for dashes. */
export const access: ApplicationAccess = {
  isAsked: () => Promise.resolve(true),
  enable: () => Promise.resolve({ kind: 'unchanged' }),
  membersEnd: readAuthorityEnd,
  logins,
  list: async (operators) =>
    [...(await listApplicationKeyspaces(operators))].map(([name, one]) => grantOf(name, one)),
  issue: async ({ reach, operators, description }, { name, prefix, daysSaid }) => {
    const granted = (await listApplicationKeyspaces(operators)).get(name);
    // Convert the keyspace name to lower case, as CQL does with unquoted names.
    const keyspace = prefix?.toLowerCase() ?? granted ?? name.replaceAll('-', '_');
    if (daysSaid === true) return refused('--days: a Cassandra password does not expire.');
    if (!usableKeyspace.test(keyspace))
      return refused(`An application cannot use the keyspace "${keyspace}": name another one with --prefix.`);
    if (granted !== undefined && granted !== keyspace)
      return refused(`${name} uses the keyspace ${granted}: revoke that access first.`, {
        command: 'access',
        args: `end ${name}`,
      });
    const admin = await connectAsSuperuser(reach);
    if (!(await ensureKeyspace(admin, keyspace)))
      return refused(`The keyspace ${keyspace} is new, and ${mixedVersions}.`);
    // Record the grant before creating the role, so that an interruption cannot leave a role that `access list` does not show.
    await operators.replace(grantPrefix + name, keyspace);
    const login = { username: `${name}.${randomBytes(4).toString('hex')}`, password: newPassword() };
    const role = literal(login.username);
    await runAll(admin, [
      `CREATE ROLE ${role} WITH LOGIN = true AND PASSWORD = ${literal(login.password)}`,
      ...['CREATE', 'SELECT', 'MODIFY'].map((right) => `GRANT ${right} ON KEYSPACE "${keyspace}" TO ${role}`),
      // Only a table's creator gets these by default, so a role that replaces another would lack them.
      ...['ALTER', 'DROP'].map(
        (right) => `GRANT ${right} ON ALL TABLES IN KEYSPACE "${keyspace}" TO ${role}`,
      ),
    ]);
    return {
      kind: 'issued',
      grant: grantOf(name, keyspace),
      login: login.username,
      files: { 'ca.pem': await readSecret(reach, secretNames.ca), credentials: credentialsFile(login) },
      addresses: description.nodes.map(({ serviceAddress }) => `${serviceAddress}:${String(port)}`),
    };
  },
  end: async (context, name) => {
    const { operators } = context;
    if (!(await listApplicationKeyspaces(operators)).has(name))
      return refused('No application has access under this name.', { command: 'access', args: 'list' });
    const own = (await logins.list(context)).filter(({ application }) => application === name);
    await context.recordRevocation?.(own.map(({ id }) => id));
    await logins.revoke(context, own);
    await operators.delete([grantPrefix + name]);
    return { kind: 'ended' };
  },
};

/** A superuser client of the first member that responds. */
async function connectAsSuperuser(connection: ClusterConnection): Promise<CqlMember> {
  const errors: unknown[] = [];
  for (const node of connection.nodes) {
    try {
      await runAll(memberOf(connection, node, 'admin'), ['SELECT key FROM system.local']);
      return memberOf(connection, node, 'admin');
    } catch (error) {
      errors.push(error);
    }
  }
  throw errors[0];
}

/** Creates a keyspace unless it exists. Resolves to false if it is missing but the schema must not be changed now. */
async function ensureKeyspace(admin: CqlMember, keyspace: string): Promise<boolean> {
  const all = await admin.run(select('system_schema.keyspaces', z.object({ keyspace_name: z.string() })));
  if (all.some((one) => one.keyspace_name === keyspace)) return true;
  if (!(await mayChangeSchema(admin))) return false;
  await runAll(admin, [`CREATE KEYSPACE IF NOT EXISTS "${keyspace}" WITH replication = ${replication}`]);
  return true;
}

/** Keyspace names by application. */
async function listApplicationKeyspaces(operators: SecretStore): Promise<ReadonlyMap<string, string>> {
  const names = (await operators.list()).filter((name) => name.startsWith(grantPrefix));
  return new Map(
    [...(await operators.read(names))].map(([name, one]) => [name.slice(grantPrefix.length), one]),
  );
}

function grantOf(name: string, keyspace: string): AccessGrant {
  return { name, may: `create, alter, drop, read and write tables in the keyspace ${keyspace}`, ends: null };
}

function refused(because: string, next?: AccessRefused['next']): AccessRefused {
  return { kind: 'refused', because, ...(next === undefined ? {} : { next }) };
}

import { randomBytes } from 'node:crypto';
import { travelMs } from '@moult/member-probe/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type ClusterConnection, CommandFailed, poll } from '@moult/service';
import { escapeIdentifier, escapeLiteral } from 'pg';
import { z } from 'zod';
import { resolveDatabaseAccess } from '../client/member.js';
import { PostgresRefused } from '../client/refusal.js';
import { runInSession, type Session } from '../client/session.js';
import { buildScramVerifier, type ExistingNames } from './access-rules.js';

/** One member's PostgreSQL. */
export interface Server {
  readonly reach: ClusterConnection;
  readonly node: string;
}

/** A login role that Moult created for an application. */
export interface LoginRole {
  readonly role: string;
  readonly application: string;
  /** False once its access is revoked. */
  readonly canLogIn: boolean;
  /** The owner of the application's database, which has its name, or {@link monitoringRole}. Null if an operator has revoked that. */
  readonly memberOf: string | null;
}

/** PostgreSQL's predefined role that reads statistics and settings. */
export const monitoringRole = 'pg_monitor';

/** The comments that mark Moult's roles. A role cannot change its own comment, and backups and pg_upgrade keep it. */
const ownerComment = 'moult: owner of the database of this name';
const loginComment = 'moult: login of the application ';

/** The deadline of a session that changes roles (ms). CREATE DATABASE copies a template, and waits for the standbys. */
const changeMs = 120_000;

/** The deadline for finding the primary (ms), and for a standby to replay a revocation. It includes a login through a new tunnel. */
const queryMs = 10_000;

/** The SQLSTATE of a role that still has objects or privileges. */
const hasDependents = '2BP01';

/** A database cannot be created while its template has a session, so an application could prevent that for all others. */
const endTemplateSessions = `select pg_terminate_backend(pid) from pg_stat_activity
  where datname = 'template1' and not has_database_privilege(usesysid, datid, 'connect')`;

/** Runs `work` as the superuser. The settings override those that an operator or the owner has given the database. */
async function runAsSuperuser<Value>(
  { reach, node }: Server,
  work: (query: Session['query']) => Promise<Value>,
  { database = 'postgres', deadlineMs = changeMs } = {},
): Promise<Value> {
  const options = {
    asked: { member: node, question: 'PostgreSQL, access' },
    deadlineMs: deadlineMs + travelMs(reach),
  };
  return runInSession(
    { ...(await resolveDatabaseAccess(reach, node)), database },
    options,
    async ({ query }) => {
      // Without synchronous commits, a failover could lose a new login, or bring back a revoked one.
      await query(`set role none; set search_path = pg_catalog, pg_temp; set synchronous_commit = on;
      set default_transaction_read_only = off; set statement_timeout = 0`);
      return work(query);
    },
  );
}

/**
 * Finds the member that accepts writes.
 * @throws {CommandFailed} (4) if none responds as the primary.
 */
export async function findPrimary(reach: ClusterConnection): Promise<Server> {
  const requirePrimary = async (node: string): Promise<Server> => {
    const read = (query: Session['query']): Promise<readonly unknown[]> =>
      query('select where pg_is_in_recovery()');
    const rows = await runAsSuperuser({ reach, node }, read, { deadlineMs: queryMs });
    if (rows.length > 0) throw new Error(`${node} is a standby`);
    return { reach, node };
  };
  return Promise.any(reach.nodes.map(requirePrimary)).catch((error: unknown) => {
    const reasons = (error as AggregateError).errors.map((one) => errorMessage(one));
    throw CommandFailed.of('member-unhealthy', 4, ['No member responds as the primary.', ...reasons]);
  });
}

const existingRow = z.tuple([
  z.object({ role: z.enum(['missing', 'moult', 'other']), owner: z.string().nullable() }),
]);

/** Reads the role and the database that have this name. */
export async function readExistingNames(primary: Server, name: string): Promise<ExistingNames> {
  const text = `select coalesce((select case when shobj_description(oid, 'pg_authid') = $2 then 'moult' else 'other' end
      from pg_roles where rolname = $1), 'missing') as role,
    (select pg_get_userbyid(datdba) from pg_database where datname = $1) as owner`;
  return existingRow.parse(await runAsSuperuser(primary, (query) => query(text, [name, ownerComment])))[0];
}

/**
 * Creates what is missing of a database and its owner, which has the same name and cannot log in. It resumes an interrupted call. Safety
 * rule: the database loses the default privileges of PUBLIC, with which every other application could connect.
 */
export function ensureDatabase(
  primary: Server,
  database: string,
  { role, owner }: ExistingNames,
): Promise<void> {
  const name = escapeIdentifier(database);
  return runAsSuperuser(primary, async (query) => {
    // The statements of one query are one transaction, so the role never exists without its comment.
    if (role === 'missing')
      await query(`create role ${name} nologin; comment on role ${name} is ${escapeLiteral(ownerComment)}`);
    if (owner === null) {
      await query('revoke connect on database template1 from public');
      await query(endTemplateSessions);
      await query(`create database ${name} owner ${name}`);
    }
    // Privileges that are no longer the default were set by an earlier call, or by an operator.
    const open = await query('select from pg_database where datname = $1 and datacl is null', [database]);
    if (open.length > 0) await query(`revoke all on database ${name} from public`);
  });
}

/** Creates a new login. Its sessions act as the role `memberOf`, so that its tables outlast it and serve the next login. */
export async function createLogin(
  primary: Server,
  { application, memberOf }: { readonly application: string; readonly memberOf: string },
): Promise<{ readonly user: string; readonly password: string }> {
  const user = `${application}.${randomBytes(4).toString('hex')}`;
  const password = randomBytes(24).toString('base64url');
  const verifier = buildScramVerifier(password, randomBytes(16));
  const [role, group] = [escapeIdentifier(user), escapeIdentifier(memberOf)];
  await runAsSuperuser(primary, (query) =>
    query(`create role ${role} login password ${escapeLiteral(verifier)} in role ${group};
      comment on role ${role} is ${escapeLiteral(loginComment + application)};
      alter role ${role} set role = ${escapeLiteral(memberOf)}`),
  );
  return { user, password };
}

const nameRows = z.array(z.object({ name: z.string() }));

/** Lists the other databases that a role can connect to, apart from those that every cluster has. */
export async function listOtherDatabases(
  primary: Server,
  role: string,
  own: string,
): Promise<readonly string[]> {
  const text = `select datname as name from pg_database where datallowconn and not datistemplate
    and datname not in ('postgres', $2) and has_database_privilege($1::name, oid, 'connect') order by 1`;
  const rows = await runAsSuperuser(primary, (query) => query(text, [role, own]));
  return nameRows.parse(rows).map(({ name }) => name);
}

const loginRows = z.array(
  z.object({
    role: z.string(),
    application: z.string(),
    canLogIn: z.boolean(),
    memberOf: z.string().nullable(),
  }),
);

/** Lists the logins of all applications. */
export async function listLogins(primary: Server): Promise<readonly LoginRole[]> {
  const text = `select rolname as role, substr(comment, length($1) + 1) as application, rolcanlogin as "canLogIn",
      (select pg_get_userbyid(roleid)::text as name from pg_auth_members
        where member = r.oid and (shobj_description(roleid, 'pg_authid') = $2 or roleid = $3::regrole)
        order by roleid = $3::regrole, name limit 1) as "memberOf"
    from pg_roles r, shobj_description(r.oid, 'pg_authid') comment where starts_with(comment, $1) order by 1`;
  const values = [loginComment, ownerComment, monitoringRole];
  return loginRows.parse(await runAsSuperuser(primary, (query) => query(text, values)));
}

/** Makes the server refuse new sessions of these roles. */
export async function disableLogins(primary: Server, roles: readonly string[]): Promise<void> {
  const statements = roles.map((role) => `alter role ${escapeIdentifier(role)} nologin password null`);
  await runAsSuperuser(primary, (query) => query(statements.join('; ')));
}

/** A statement on one line for single-user mode, which disables those of these roles that exist. Pure. */
export function buildDisableStatement(roles: readonly string[]): string {
  // A line break would end the statement. No role that Moult creates has one.
  const names = roles.map((role) => escapeLiteral(role.replaceAll(/[\r\n]/g, '')));
  return `update pg_authid set rolcanlogin = false, rolpassword = null where rolname in (${names.join(', ')})`;
}

/**
 * Terminates the sessions of disabled roles on one member, because PostgreSQL keeps them open. Safety rule: a standby must first have
 * replayed the change, or the application would connect again.
 */
export function terminateSessions(server: Server, roles: readonly string[]): Promise<void> {
  return runAsSuperuser(
    server,
    async (query) => {
      const waitForNoRows = (what: string, text: string): Promise<null> =>
        poll(
          async () => {
            const { length } = await query(text, [roles]);
            return length === 0
              ? { kind: 'done', value: null }
              : { kind: 'not-yet', because: `${String(length)} left` };
          },
          { what, everyMs: 200, deadlineMs: queryMs, isFatal: () => true },
        );
      await waitForNoRows(
        'the logins to be disabled',
        'select from pg_roles where rolname = any ($1) and rolcanlogin',
      );
      await waitForNoRows(
        'the sessions to end',
        'select pg_terminate_backend(pid) from pg_stat_activity where usename = any ($1)',
      );
    },
    { deadlineMs: 3 * queryMs },
  );
}

/**
 * Drops a disabled login. Safety rule: no data is dropped, so its objects go to the owner of its database. Returns false if the role has to
 * stay, because it has objects elsewhere or privileges of its own.
 */
export async function dropLogin(primary: Server, { role, memberOf: database }: LoginRole): Promise<boolean> {
  const name = escapeIdentifier(role);
  if (await tryDropRole(primary, name)) return true;
  if (database === null || (await readExistingNames(primary, database)).owner !== database) return false;
  const reassign = `reassign owned by ${name} to ${escapeIdentifier(database)}`;
  await runAsSuperuser(primary, (query) => query(reassign), { database });
  return tryDropRole(primary, name);
}

async function tryDropRole(primary: Server, quoted: string): Promise<boolean> {
  try {
    await runAsSuperuser(primary, (query) => query(`drop role if exists ${quoted}`));
    return true;
  } catch (error) {
    if (error instanceof PostgresRefused && error.code === hasDependents) return false;
    throw error;
  }
}

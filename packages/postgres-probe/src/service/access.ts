import { etcdSecretNames } from '@moult/etcd-probe/internal';
import {
  chooseDatabaseGrant,
  monitoringGrant,
  readDatabasePrefix,
  readSecret,
} from '@moult/member-probe/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type {
  AccessContext,
  AccessEnded,
  AccessGrant,
  AccessIssued,
  AccessRefused,
  AccessWanted,
  ApplicationAccess,
  ApplicationLogins,
  ClusterConnection,
  SecretStore,
} from '@moult/service';
import { findConflict, findNameProblem } from './access-rules.js';
import {
  createLogin,
  disableLogins,
  dropLogin,
  ensureDatabase,
  findPrimary,
  listLogins,
  listOtherDatabases,
  type LoginRole,
  monitoringRole,
  readExistingNames,
  type Server,
  terminateSessions,
} from './application-roles.js';
import { buildConnectionStrings, listAddresses } from './connection-strings.js';

/** An operator-only secret `database-NAME` holds the name of that application's database, or {@link monitoringGrant}. */
const grantPrefix = 'database-';

/** A login's grant is read from the data, because a point in time has no saved secrets. */
const applicationLogins: ApplicationLogins = {
  grantPrefix,
  readPrefix: readDatabasePrefix,
  list: async ({ reach }) =>
    (await listLogins(await findPrimary(reach))).map(({ role, application, canLogIn, memberOf }) => ({
      id: role,
      application,
      ...(!canLogIn && { isDisabled: true }),
      ...(memberOf !== null && { grant: memberOf === monitoringRole ? monitoringGrant : memberOf }),
    })),
  revoke: async ({ reach }, revoked) => {
    const primary = await findPrimary(reach);
    const logins = (await listLogins(primary)).filter(({ role }) => revoked.some(({ id }) => id === role));
    const { failures } = await removeLogins(primary, logins);
    if (failures.length > 0) throw new Error(failures.join(' '));
  },
};

/** Gives each application its own database. `--prefix` names it; the default is the application's name. */
export const access: ApplicationAccess = {
  isAsked: () => Promise.resolve(true),
  enable: () => Promise.resolve({ kind: 'unchanged' }),
  neverExpires: true,
  takesMonitoring: true,
  list: async (operators) => [...(await readGrants(operators))].map(([name, one]) => toGrant(name, one)),
  issue,
  end: revoke,
  logins: applicationLogins,
};

async function issue(context: AccessContext, wanted: AccessWanted): Promise<AccessIssued | AccessRefused> {
  const { name, daysSaid } = wanted;
  if (daysSaid === true) return refuse('--days: a PostgreSQL password does not expire.');
  const grant = chooseDatabaseGrant(wanted, (await readGrants(context.operators)).get(name));
  if (typeof grant !== 'string') return grant;
  return grant === monitoringGrant
    ? issueForMonitoring(context, name)
    : issueForDatabase(context, name, grant);
}

/** An exporter connects to each member, so it gets the parts of a login and no connection string. */
async function issueForMonitoring(
  { reach, operators, description }: AccessContext,
  name: string,
): Promise<AccessIssued> {
  const ca = await readSecret(reach, etcdSecretNames.clientAuthority);
  const primary = await findPrimary(reach);
  await operators.replace(grantPrefix + name, monitoringGrant);
  const { user, password } = await createLogin(primary, { application: name, memberOf: monitoringRole });
  return {
    kind: 'issued',
    grant: toGrant(name, monitoringGrant),
    login: user,
    files: { 'ca.pem': ca, user, password },
    addresses: listAddresses(description.nodes),
  };
}

async function issueForDatabase(
  { reach, operators, description }: AccessContext,
  name: string,
  database: string,
): Promise<AccessIssued | AccessRefused> {
  const problem = findNameProblem(database);
  if (problem !== null)
    return refuse(
      `An application cannot use the database "${database}": ${problem}. Name another one with --prefix.`,
    );
  const ca = await readSecret(reach, etcdSecretNames.clientAuthority);
  const primary = await findPrimary(reach);
  const existing = await readExistingNames(primary, database);
  const conflict = findConflict(database, existing);
  if (conflict !== null) return refuse(`${conflict}. Name another database with --prefix.`);
  // Record the grant before creating a role, so that an interruption cannot leave one that `access list` does not show.
  await operators.replace(grantPrefix + name, database);
  await ensureDatabase(primary, database, existing);
  const others = await listOtherDatabases(primary, database, database);
  const login = await createLogin(primary, { application: name, memberOf: database });
  const cautions = others.map(
    (other) =>
      `${name} can also connect to the database ${other}. To prevent that, grant CONNECT on it to its own users, and revoke it from PUBLIC.`,
  );
  return {
    kind: 'issued',
    grant: toGrant(name, database),
    login: login.user,
    files: { 'ca.pem': ca, ...buildConnectionStrings({ ...login, database }, description.nodes) },
    addresses: listAddresses(description.nodes),
    cautions,
  };
}

/** Revokes every login of an application, and keeps its database and the owner. The grant is deleted last, so that it can be repeated. */
async function revoke(
  { reach, operators, recordRevocation }: AccessContext,
  name: string,
): Promise<AccessEnded | AccessRefused> {
  const primary = await findPrimary(reach);
  const logins = (await listLogins(primary)).filter(({ application }) => application === name);
  const isRecorded = (await readGrants(operators)).has(name);
  if (logins.length === 0 && !isRecorded) return refuse('No application has access under this name.', 'list');
  await recordRevocation?.(logins.map(({ role }) => role));
  const { failures, kept } = await removeLogins(primary, logins);
  if (failures.length > 0) return describeOpenSessions(name, failures);
  if (isRecorded) await operators.delete([grantPrefix + name]);
  if (kept.length === 0) return { kind: 'ended' };
  return {
    kind: 'ended',
    but: `These roles cannot log in, and are kept because they have objects or privileges: ${kept.join(', ')}`,
  };
}

/** Disables logins, ends their sessions and drops them. `failures` names the sessions that may remain, and `kept` the roles that must. */
async function removeLogins(
  primary: Server,
  logins: readonly LoginRole[],
): Promise<Readonly<Record<'failures' | 'kept', readonly string[]>>> {
  const roles = logins.map(({ role }) => role);
  if (roles.length > 0) {
    await disableLogins(primary, roles);
    const failures = await terminateEverywhere(primary.reach, roles);
    // The roles stay, because a session cannot be found by its user once that is dropped.
    if (failures.length > 0) return { failures, kept: roles };
  }
  const kept: string[] = [];
  for (const login of logins) if (!(await dropLogin(primary, login))) kept.push(login.role);
  return { failures: [], kept };
}

/** Returns a sentence for each member on which sessions may remain. */
async function terminateEverywhere(
  reach: ClusterConnection,
  roles: readonly string[],
): Promise<readonly string[]> {
  const results = reach.nodes.map((node) =>
    terminateSessions({ reach, node }, roles).then(
      () => [],
      (error: unknown) => [`Its sessions on ${node} may still be open: ${errorMessage(error)}`],
    ),
  );
  return (await Promise.all(results)).flat();
}

function describeOpenSessions(name: string, failures: readonly string[]): AccessEnded {
  return {
    kind: 'ended',
    says: `${name} can no longer log in to the primary`,
    but: failures.join('\n'),
    steps: [
      {
        says: 'finish the revocation when every member responds',
        next: { command: 'access', args: `end ${name}` },
      },
    ],
  };
}

/** Reads the names of the databases by application. */
async function readGrants(operators: SecretStore): Promise<ReadonlyMap<string, string>> {
  const names = (await operators.list()).filter((name) => name.startsWith(grantPrefix));
  return new Map(
    [...(await operators.read(names))].map(([name, one]) => [name.slice(grantPrefix.length), one]),
  );
}

function toGrant(name: string, database: string): AccessGrant {
  const may =
    database === monitoringGrant
      ? `read statistics, settings and running queries, with the role ${monitoringRole}`
      : `create, read and write tables in the database ${database}, as its owner`;
  return { name, may, ends: null };
}

/** `args` are those of the `access` command that helps. */
function refuse(because: string, args?: string): AccessRefused {
  return { kind: 'refused', because, ...(args === undefined ? {} : { next: { command: 'access', args } }) };
}

import { readSecret } from '@moult/member-probe/internal';
import { createExpirySupport, createServerRotation } from '@moult/member-probe/internal/certificates';
import {
  type CertificateSupport,
  type ClusterConnection,
  type PasswordRotation,
  poll,
  type RestoreContext,
  type Rotation,
  type SecretStore,
} from '@moult/service';
import { loginAs, roles, secretNames } from '../client/connect.js';
import { type CqlMember, literal, type Login } from '../client/member.js';
import { runAll } from '../client/schema.js';
import { importAdmin } from './import-admin.js';
import { canLogIn } from './initialize.js';

/** Rotates the certificates. */
export const rotation: Rotation = createServerRotation('cassandra');

/** Replaces expired certificates. */
export const certificates: CertificateSupport = createExpirySupport(rotation, 'cassandra');

/** The name of the superuser's secret. */
export const adminPassword: string = secretNames.password('admin');

/** An operator-only secret with the passwords of `admin`, one per line and newest first. A copy of the data may have any of them. */
export const passwordHistory = 'admin-passwords';

/** This many passwords fit into an SSM parameter of 4 KB. */
const historyLength = 100;

/** Members cache a password for `credentials_validity`, 2 s by default. */
const cacheWait = { everyMs: 1_000, deadlineMs: 120_000 } as const;

/** Rotates the passwords of Moult's roles. */
export const passwords: PasswordRotation = {
  names: roles.map(secretNames.password),
  change: async ({ reach, running, secrets, operators, next }) => {
    const known = new Set([
      next(adminPassword),
      await readSecret(reach, adminPassword),
      ...(await readHistory(operators)),
    ]);
    // Safety rule: the history is written first, because only a superuser's login can reset the passwords of restored data.
    await operators.replace(passwordHistory, [...known].slice(0, historyLength).join('\n'));
    for (const username of roles) {
      const name = secretNames.password(username);
      const login = { username, password: next(name) };
      await setPassword(reach, running, login, known);
      await secrets.replace(name, login.password);
      for (const node of running) await waitForLogin(reach, node, login);
    }
  },
};

/** Gives Moult's roles in restored data this cluster's passwords. */
export async function resetPasswords({ reach, saved, operators }: RestoreContext): Promise<void> {
  const known = new Set([
    ...[adminPassword, passwordHistory].flatMap((name) => saved.get(name)?.split('\n') ?? []),
    await readSecret(reach, adminPassword),
    ...(await readHistory(operators)),
  ]);
  for (const username of roles) {
    const password = await readSecret(reach, secretNames.password(username));
    await setPassword(reach, reach.nodes, { username, password }, known);
  }
}

async function readHistory(operators: SecretStore): Promise<readonly string[]> {
  const found = await operators.read((await operators.list()).filter((name) => name === passwordHistory));
  return found.get(passwordHistory)?.split('\n') ?? [];
}

/** Sets a role's password through the first member that responds. It logs in as `admin` with any of the known passwords. */
async function setPassword(
  reach: ClusterConnection,
  nodes: readonly string[],
  login: Login,
  known: ReadonlySet<string>,
): Promise<void> {
  let failure: unknown = new Error('the members accept no known password of admin');
  for (const node of nodes) {
    try {
      if (await canLogIn(loginAs(reach, node, login))) return;
      const admin = (await findAdmin(reach, node, known)) ?? (await recoverAdmin(reach, node, nodes));
      // The recovery may have set this very password, and Cassandra limits how often one changes.
      if (await canLogIn(loginAs(reach, node, login))) return;
      await runAll(admin, [`ALTER ROLE ${login.username} WITH PASSWORD = ${literal(login.password)}`]);
      return;
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

async function findAdmin(
  reach: ClusterConnection,
  node: string,
  known: ReadonlySet<string>,
): Promise<CqlMember | null> {
  for (const password of known) {
    const admin = loginAs(reach, node, { username: 'admin', password });
    if (await canLogIn(admin)) return admin;
  }
  return null;
}

/** Logs in to `node` as `admin` after its password was changed outside Moult. */
async function recoverAdmin(
  reach: ClusterConnection,
  node: string,
  nodes: readonly string[],
): Promise<CqlMember> {
  const login = { username: 'admin', password: await readSecret(reach, adminPassword) };
  await importAdmin(reach, nodes);
  await waitForLogin(reach, node, login);
  return loginAs(reach, node, login);
}

/** Waits while a member refuses a login. One that is down must not block the rotation, and starts with an empty cache. */
export async function waitForLogin(reach: ClusterConnection, node: string, login: Login): Promise<void> {
  await poll(
    async () =>
      (await canLogIn(loginAs(reach, node, login)).catch(() => null)) === false
        ? { kind: 'not-yet', because: 'it has cached the old one' }
        : { kind: 'done', value: null },
    { ...cacheWait, what: `${node} to accept the new password of ${login.username}` },
  );
}

import { readSecret } from '@moult/member-probe/internal';
import type {
  AccessContext,
  AccessGrant,
  AccessIssued,
  AccessRefused,
  AccessWanted,
  SecretStore,
} from '@moult/service';
import type { Creation } from '../format/creation.js';
import { toStoredName } from './secret-names.js';
import { generateSecret } from './secrets.js';

/** An operator-only secret `application-NAME` records that this application has the shared login. */
const recordPrefix = 'application-';

/**
 * The stored password of a shared login that is ended, or that the cluster never had, begins with this text. `prepare-node` then withholds
 * it from the scripts. The secret is not deleted, because an older image cannot start without it.
 */
const endedPrefix = 'ended-';

/** Whether this stored password is that of an ended shared login. Pure. */
export function isEndedPassword(password: string): boolean {
  return password.startsWith(endedPrefix);
}

/** Whether the description has a shared login that the store does not record as ended. */
export async function isSharedLoginStored({ login }: Creation, secrets: SecretStore): Promise<boolean> {
  if (login === undefined) return false;
  const name = toStoredName(login.password);
  return !isEndedPassword((await secrets.read([name])).get(name) ?? '');
}

/** Replaces the shared password with one that is never issued. It is idempotent. */
export async function discardSharedPassword(creation: Creation, secrets: SecretStore): Promise<void> {
  if (creation.login === undefined || !(await isSharedLoginStored(creation, secrets))) return;
  await secrets.replace(toStoredName(creation.login.password), endedPrefix + generateSecret());
}

/** Lists the applications that were given the shared login. */
export async function listSharedGrants(operators: SecretStore): Promise<readonly AccessGrant[]> {
  return (await operators.list())
    .filter((name) => name.startsWith(recordPrefix))
    .map((name) => toSharedGrant(name.slice(recordPrefix.length)));
}

/** Deletes the records that these applications use the shared login. */
export function forgetSharedGrants(operators: SecretStore, names: readonly string[]): Promise<void> {
  return operators.delete(names.map((name) => recordPrefix + name));
}

/** Gives an application the CA and the one login that the description names. */
export async function issueSharedLogin(
  creation: Creation,
  context: AccessContext,
  { name, prefix, policy, daysSaid }: AccessWanted,
): Promise<AccessIssued | AccessRefused> {
  if (prefix !== null || policy !== undefined || daysSaid === true) {
    const because = '--prefix, --policy and --days do not apply, because all applications share one login.';
    return { kind: 'refused', because };
  }
  const { login } = creation;
  const { files, addresses } = await readEndpoints(creation, context);
  const credentials = {
    ...(login?.user !== undefined && { user: login.user }),
    ...(login !== undefined && { password: await readSecret(context.reach, toStoredName(login.password)) }),
  };
  await context.operators.replace(recordPrefix + name, 'shared');
  return {
    kind: 'issued',
    grant: toSharedGrant(name),
    files: { ...files, ...credentials },
    addresses,
    isShared: true,
  };
}

/** The members' addresses with the first client port, and the file with their CA. */
export async function readEndpoints(
  { certificates, ports }: Creation,
  { reach, description }: AccessContext,
): Promise<Pick<AccessIssued, 'addresses' | 'files'>> {
  const [port] = ports.clients ?? [];
  return {
    files: certificates === true ? { 'ca.pem': await readSecret(reach, 'ca') } : {},
    addresses: description.nodes.map(({ serviceAddress }) => `${serviceAddress}:${String(port)}`),
  };
}

function toSharedGrant(name: string): AccessGrant {
  return { name, may: 'use the login that all applications share', ends: null };
}

import { randomBytes } from 'node:crypto';
import { generateServerCertificates } from '@moult/member-probe/internal/certificates';
import {
  type ClusterLayout,
  CommandFailed,
  type OperatorSecretsInput,
  type SecretStore,
} from '@moult/service';
import { secretNames, users } from '../client/connect.js';

/** A marker secret that exists while the secrets are being created. */
const unfinished = 'unfinished';

/** The secrets that Moult itself needs. */
export const operatorSecrets: readonly string[] = [secretNames.ca, ...users.map(secretNames.password)];

/** A password that needs no escaping in a connection string. */
export function newPassword(): string {
  return randomBytes(24).toString('base64url');
}

/** Generates a key for the key file, with which members authenticate to each other. */
export function generateKey(): string {
  return randomBytes(384).toString('base64');
}

/**
 * Creates the CA, the members' certificates, the key file and the passwords as one set. A complete set is never changed, because the
 * members and their data depend on it.
 * @throws {CommandFailed} (4) if a secret of a complete set is missing.
 */
export async function ensureSecrets(
  store: SecretStore,
  { nodes }: ClusterLayout,
  now: number,
  restricted?: OperatorSecretsInput,
): Promise<void> {
  const present = await store.list();
  if (present.length > 0 && !present.includes(unfinished)) {
    const wanted = [
      ...operatorSecrets,
      secretNames.keyFile,
      ...nodes.map(({ name }) => secretNames.server(name)),
    ];
    const missing = wanted.filter((name) => !present.includes(name));
    if (missing.length === 0) return;
    const because = `${missing.join(', ')} below ${store.path} cannot be generated again, because the members would reject new ones.`;
    throw CommandFailed.of('secret-missing', 4, [because, ...new Set(missing.map(describeRemedy))]);
  }
  const stores = { nodes: store, operators: restricted?.operators };
  await store.replace(unfinished, 'yes');
  for (const [name, text] of await generateServerCertificates(stores, 'mongodb', nodes, now))
    await store.replace(name, text);
  await store.replace(secretNames.keyFile, generateKey());
  for (const user of users) await store.replace(secretNames.password(user), newPassword());
  await store.delete([unfinished]);
}

/** Says how to store a deleted secret again. A node has only the CA's certificate, its own certificate and the key file. */
function describeRemedy(name: string): string {
  if (users.map(secretNames.password).includes(name))
    return 'No node has the passwords. Store a new password, and then run renew-certificates with --reset-logins.';
  return 'Copy certificates and the key file back from /run/mongodb/secrets on a running node that uses them.';
}

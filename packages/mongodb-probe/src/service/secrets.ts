import { randomBytes } from 'node:crypto';
import { newAuthority } from '@moult/member-probe/certificates';
import { type ClusterLayout, CommandFailed, type SecretStore } from '@moult/service';
import { secretNames, users } from '../client/connect.js';

/** A marker secret that exists while the secrets are being created. */
const unfinished = 'unfinished';

/** Certificates are valid for ten years, and backdated by an hour for clock skew (ms). */
const validity = { beforeMs: 3_600_000, afterMs: 10 * 365 * 86_400_000 } as const;

/** The secrets that Moult itself needs. */
export const operatorSecrets: readonly string[] = [secretNames.ca, ...users.map(secretNames.password)];

/** A password that needs no escaping in a connection string. */
export function newPassword(): string {
  return randomBytes(24).toString('base64url');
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
    const because = `${missing.join(', ')} below ${store.path} cannot be generated again, because the members would reject new ones. Store them again: a running node has its certificate and the key file in /run/mongodb/secrets.`;
    throw CommandFailed.of('secret-missing', 4, because);
  }
  const authority = await newAuthority('moult mongodb', {
    notBefore: new Date(now - validity.beforeMs),
    notAfter: new Date(now + validity.afterMs),
  });
  await store.replace(unfinished, 'yes');
  await store.replace(secretNames.ca, authority.certificate);
  await store.replace(secretNames.keyFile, randomBytes(384).toString('base64'));
  for (const user of users) await store.replace(secretNames.password(user), newPassword());
  for (const { name, serviceAddress } of nodes) {
    const names = { name, dns: [name, 'localhost'], ips: [serviceAddress, '127.0.0.1'] };
    await store.replace(
      secretNames.server(name),
      await authority.issue({ ...names, uses: ['server', 'client'] }),
    );
  }
  await store.delete([unfinished]);
}

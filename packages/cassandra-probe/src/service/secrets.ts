import { randomBytes } from 'node:crypto';
import { generateServerCertificates } from '@moult/member-probe/internal/certificates';
import {
  type BackupSupport,
  type ClusterLayout,
  CommandFailed,
  type OperatorSecretsInput,
  type SecretStore,
} from '@moult/service';
import { roles, secretNames } from '../client/connect.js';
import { parseInitialSize, ringPlace } from './ring-place.js';

/** A marker secret that exists while the secrets are being created. A number in it is the initial size that a restore asks for. */
const unfinished = 'unfinished';

/** The secrets that Moult itself needs. */
export const operatorSecrets: readonly string[] = [
  secretNames.ca,
  secretNames.addresses,
  ...roles.map(secretNames.password),
];

/** A password that needs no escaping. */
export function newPassword(): string {
  return randomBytes(24).toString('base64url');
}

/** The number of nodes that the cluster was created with, which decides the tokens of all its nodes. */
export const initialSize: NonNullable<BackupSupport['initialSize']> = {
  read: async (store) => {
    const present = await store.list();
    if (isNewSet(present)) return undefined;
    const [place] = (await store.read(present.filter((name) => /^ring-.+-1$/.test(name)))).values();
    if (place !== undefined) return parseInitialSize(place);
    throw CommandFailed.of(
      'secret-missing',
      4,
      `The ring secret of the first node is missing below ${store.path}.`,
    );
  },
  preset: async (store, size) => {
    if (isNewSet(await store.list())) await store.replace(unfinished, String(size));
  },
};

function isNewSet(present: readonly string[]): boolean {
  return present.length === 0 || present.includes(unfinished);
}

/** Stores the addresses of all nodes, and the ring configurations of those after the first `from`. */
export async function storeRing(
  store: SecretStore,
  layout: ClusterLayout,
  { from, initial }: Readonly<Record<'from' | 'initial', number>>,
): Promise<void> {
  const lines = layout.nodes.map(({ name, serviceAddress }) => `${serviceAddress} ${name}`);
  await store.replace(secretNames.addresses, lines.join('\n'));
  for (const [index, { name }] of [...layout.nodes.entries()].slice(from))
    await store.replace(secretNames.ring(name), ringPlace(layout, index, initial));
}

/**
 * Creates the CA, the members' certificates and ring configurations, and the passwords as one set. A complete set is never changed, because
 * the members and their data depend on it.
 * @throws {CommandFailed} (4) if a secret of a complete set is missing.
 */
export async function ensureSecrets(
  store: SecretStore,
  layout: ClusterLayout,
  now: number,
  restricted?: OperatorSecretsInput,
): Promise<void> {
  const { nodes } = layout;
  const present = await store.list();
  if (!isNewSet(present)) {
    const ofNodes = nodes.flatMap(({ name }) => [secretNames.server(name), secretNames.ring(name)]);
    const missing = [...operatorSecrets, ...ofNodes].filter((name) => !present.includes(name));
    if (missing.length === 0) return;
    const because = `${missing.join(', ')} below ${store.path} cannot be generated again.`;
    throw CommandFailed.of('secret-missing', 4, [because, ...new Set(missing.map(describeRemedy))]);
  }
  const stores = { nodes: store, operators: restricted?.operators };
  const isMarked = (await store.ensure(unfinished, () => 'yes')) === 'found';
  const preset = isMarked ? Number((await store.read([unfinished])).get(unfinished)) : NaN;
  for (const [name, text] of await generateServerCertificates(stores, 'cassandra', nodes, now))
    await store.replace(name, text);
  for (const role of roles) await store.replace(secretNames.password(role), newPassword());
  await storeRing(store, layout, { from: 0, initial: preset > 0 ? preset : nodes.length });
  await store.delete([unfinished]);
}

/** Says how to store a deleted secret again. A node has only the CA's certificate, its own certificate and its ring configuration. */
function describeRemedy(name: string): string {
  if (name === secretNames.addresses)
    return 'Store addresses again, with one line for each node: its service address, a space and its name.';
  if (roles.map(secretNames.password).includes(name))
    return 'No node has the passwords. Store a new password, and then run renew-certificates with --reset-logins.';
  return 'Copy certificates and ring configurations back from /run/cassandra/secrets on the running node that uses them.';
}

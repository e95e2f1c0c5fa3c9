import {
  etcdSecretNames,
  type EtcdSecretsSpec,
  type NamedNode,
  generateEtcdSecrets,
} from './new-etcd-secrets.js';
import { secretNamesOf } from './renew-etcd-secrets.js';

/** A cluster's secret store, such as `ClusterSecrets` of `@moult/aws`. `ensure` never overwrites a secret. */
export interface SecretStore {
  list(): Promise<readonly string[]>;
  ensure(name: string, make: () => string): Promise<'created' | 'found'>;
  deleteAll(): Promise<unknown>;
  /** Creates or overwrites a secret. If a store lacks this method, an unfinished set is deleted before it is created again. */
  replace?(name: string, value: string): Promise<void>;
  /** Reads secrets by name. If a store lacks this method, a lost operator certificate is not replaced. */
  read?(names: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /**
   * Deletes secrets by name. A store without this method cannot use the marker secret for an interrupted creation, so a missing operator
   * certificate then indicates one.
   */
  delete?(names: readonly string[]): Promise<unknown>;
}

/** Additional secrets, such as passwords, to create in the same set as the certificates. */
export interface SecretsBeside {
  readonly names: readonly string[];
  readonly make: () => string;
  /** Where the CAs' keys are kept. */
  readonly keys?: EtcdSecretsSpec['keys'];
}

const { operator } = etcdSecretNames;

/** The name of a marker secret that exists only while a cluster's secrets are being created, so that an interruption can be detected. */
const unfinished = 'unfinished';

/** Whether the secrets have never been used: there are none, or their creation was interrupted. Pure. */
export function isNewSet(present: readonly string[]): boolean {
  return present.length === 0 || present.includes(unfinished);
}

/**
 * Ensures a complete, consistent set of secrets, because certificates of different sets do not trust each other. An unfinished set is
 * overwritten. A finished set is never replaced, because instances and stored passwords depend on it. A lost operator
 * certificate is replaced. If any other secret is missing, it rejects without changes.
 */
export async function ensureEtcdSecrets(
  store: SecretStore,
  spec: EtcdSecretsSpec,
  beside: SecretsBeside = { names: [], make: () => '' },
): Promise<'created' | 'found'> {
  const wanted = [...beside.names, ...secretNamesOf(spec.nodes)];
  const present = await store.list();
  const missing = wanted.filter((name) => !present.includes(name));
  if (missing.length === 0) {
    if (present.includes(unfinished)) await store.delete?.([unfinished]);
    return 'found';
  }
  const isNew = isNewSet(present) || (store.delete === undefined && !present.includes(operator));
  if (!isNew) {
    await replaceOperator(store, spec.nodes, missing);
    return 'found';
  }
  const secrets = await generateEtcdSecrets(spec);
  await writeSet(store, { wanted, present }, (name) => secrets.get(name) ?? beside.make());
  return 'created';
}

/** Writes a new set over an unfinished one. It avoids deleting, because SSM cannot reliably create a name that was just deleted. */
async function writeSet(
  store: SecretStore,
  { wanted, present }: Readonly<Record<'wanted' | 'present', readonly string[]>>,
  make: (name: string) => string,
): Promise<void> {
  if (!present.includes(unfinished) || store.replace === undefined) {
    if (present.length > 0) await store.deleteAll();
    await makeAll(store, wanted, make);
    return;
  }
  // Write the missing secrets last, so that a set is complete only when all its secrets come from one attempt.
  const isPresent = (name: string): boolean => present.includes(name);
  for (const name of [...wanted.filter(isPresent), ...wanted.filter((one) => !isPresent(one))])
    await store.replace(name, make(name));
  await store.delete?.([
    ...present.filter((name) => name !== unfinished && !wanted.includes(name)),
    unfinished,
  ]);
}

async function makeAll(
  store: SecretStore,
  names: readonly string[],
  make: (name: string) => string,
): Promise<void> {
  // Write the marker of an unfinished creation only if the store can delete it afterwards.
  if (store.delete !== undefined) await store.ensure(unfinished, () => 'yes');
  for (const name of names) {
    const made = await store.ensure(name, () => make(name));
    if (made === 'found')
      throw new Error(`another command is creating the cluster's secrets: ${name} exists already`);
  }
  await store.delete?.([unfinished]);
}

/**
 * Replaces a lost operator certificate with a server's, which members also accept from clients. The CA's key may not have been
 * kept.
 */
async function replaceOperator(
  store: SecretStore,
  [first]: readonly NamedNode[],
  missing: readonly string[],
): Promise<void> {
  const [only, ...others] = missing;
  if (only !== operator || others.length > 0 || first === undefined || store.read === undefined)
    throw Object.assign(
      new Error(
        `the cluster's secrets ${missing.join(', ')} are missing, and cannot be regenerated for nodes that use the others. A running node has copies in /run/etcd/secrets: store them again from there. If no node has ever used them, delete the others, too`,
      ),
      { reason: 'secret-missing' },
    );
  const own = etcdSecretNames.server(first.name);
  const pair = (await store.read([own])).get(own) ?? '';
  await store.ensure(operator, () => pair);
}

import { etcdSecretNames, type EtcdSecretsSpec, type NamedNode, newEtcdSecrets } from './new-etcd-secrets.js';
import { secretNamesOf } from './renewal-stages.js';

/** Where a cluster's secrets are kept; a secret that exists is never overwritten. `ClusterSecrets` of `@moult/aws` is one. */
export interface SecretStore {
  list(): Promise<readonly string[]>;
  ensure(name: string, make: () => string): Promise<'created' | 'found'>;
  deleteAll(): Promise<unknown>;
  /** Absent: a lost certificate of the operator is not replaced. */
  read?(names: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Absent: a set without the operator's certificate counts as one that was never finished. */
  delete?(names: readonly string[]): Promise<unknown>;
}

/** What else is of the same making: secrets that nobody signs, such as passwords. */
export interface SecretsBeside {
  readonly names: readonly string[];
  readonly make: () => string;
}

const { operator } = etcdSecretNames;

/** It exists while a set is made. */
const unfinished = 'unfinished';

/** Whether nobody has used these secrets yet: there are none, or whoever made them was killed. Pure. */
export function isNewSet(present: readonly string[]): boolean {
  return present.length === 0 || present.includes(unfinished);
}

/**
 * Makes sure that a whole set of secrets is there, all of one making: certificates of two makings do not know each other. What a killed
 * attempt left is removed and made anew. Of a finished set nothing is ever removed: machines use it, and what was set with its passwords knows
 * no others. If the operator's certificate is missing, it is replaced. Rejects, and changes nothing, when others are: that is another
 * cluster's size, or somebody deleted them.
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
  if (present.length > 0) await store.deleteAll();
  const secrets = await newEtcdSecrets(spec);
  await makeAll(store, wanted, (name) => secrets.get(name) ?? beside.make());
  return 'created';
}

async function makeAll(
  store: SecretStore,
  names: readonly string[],
  make: (name: string) => string,
): Promise<void> {
  // A store that cannot take it away again would keep it for ever.
  if (store.delete !== undefined) await store.ensure(unfinished, () => 'yes');
  for (const name of names) {
    const made = await store.ensure(name, () => make(name));
    if (made === 'found')
      throw new Error(`another command is creating the cluster's secrets: ${name} exists already`);
  }
  await store.delete?.([unfinished]);
}

/** Nobody can sign another one, because the authority's key is forgotten. Members take a server's from a client, too. */
async function replaceOperator(
  store: SecretStore,
  [first]: readonly NamedNode[],
  missing: readonly string[],
): Promise<void> {
  const [only, ...others] = missing;
  if (only !== operator || others.length > 0 || first === undefined || store.read === undefined)
    throw Object.assign(
      new Error(
        `of the cluster's secrets ${missing.join(', ')} are missing, and cannot be made for machines that use the others. A machine that runs has its own in /run/etcd/secrets: store them again from there. If no machine has ever used them, delete the others, too`,
      ),
      { reason: 'secret-missing' },
    );
  const own = etcdSecretNames.server(first.name);
  const pair = (await store.read([own])).get(own) ?? '';
  await store.ensure(operator, () => pair);
}

import { type Bundles, type RenewalStage, secretsAt, type SecretSet } from './renewal-stages.js';

/** A store whose secrets can be rotated, such as `ClusterSecrets` of `@moult/aws`. */
export interface RenewableSecrets {
  list(): Promise<readonly string[]>;
  /** Reads secrets by name. Rejects if one does not exist. */
  read(names: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Creates or overwrites a secret. */
  replace(name: string, value: string): Promise<void>;
  /** Deletes secrets. A missing one is not an error. */
  delete(names: readonly string[]): Promise<unknown>;
}

/** The set of secrets to rotate. */
export interface RenewedSet {
  /** The secrets' names, in the order they are written. */
  readonly names: readonly string[];
  readonly bundles: Bundles;
  /** Generates the new set. Called once, when the rotation begins. */
  make(): Promise<SecretSet>;
}

/** The name prefixes under which copies of the old and the new secrets are stored until a rotation ends. Instances do not read them. */
const copies = { before: 'renewal-old-', after: 'renewal-new-' } as const;

/** The name of a secret, and those of its copies during a rotation. Pure. */
export function nameWithCopies(name: string): readonly string[] {
  return [name, ...Object.values(copies).map((prefix) => prefix + name)];
}

/**
 * Writes the secrets of a rotation stage; every node must have loaded the previous stage. After a kill, call it again with the same `from`
 * and `to`, even for a rollback, because nodes may have loaded a partial write. Returns whether nodes have new secrets to load.
 */
export async function writeStage(
  store: RenewableSecrets,
  set: RenewedSet,
  { from, to }: { readonly from: RenewalStage | null; readonly to: RenewalStage | null },
): Promise<'changed' | 'unchanged'> {
  if (to === null) await removeCopies(store);
  if (to === null || to === 'clean-up') return 'unchanged';
  if (from === null) {
    await prepare(store, set);
    return 'unchanged';
  }
  const { names, bundles } = set;
  const sets = {
    before: await readCopy(store, 'before', names),
    after: await readCopy(store, 'after', names),
  };
  for (const [name, text] of secretsAt(to, sets, bundles)) await store.replace(name, text);
  return 'changed';
}

/**
 * Begins a rotation by storing copies of the old and the new secrets. Leftover copies of an earlier rotation are not in use, so they are
 * overwritten or removed.
 */
async function prepare(store: RenewableSecrets, set: RenewedSet): Promise<void> {
  const before = await store.read(set.names);
  const after = await set.make();
  const named = (which: keyof typeof copies, secrets: SecretSet) =>
    [...secrets].map(([name, text]) => [`${copies[which]}${name}`, text] as const);
  const wanted = new Map([...named('before', before), ...named('after', after)]);
  await removeCopies(store, [...wanted.keys()]);
  for (const [name, text] of wanted) await store.replace(name, text);
}

async function readCopy(
  store: RenewableSecrets,
  which: keyof typeof copies,
  names: readonly string[],
): Promise<SecretSet> {
  const prefix = copies[which];
  const found = await store.read(names.map((name) => `${prefix}${name}`));
  return new Map(names.map((name) => [name, found.get(`${prefix}${name}`) ?? '']));
}

async function removeCopies(store: RenewableSecrets, except: readonly string[] = []): Promise<void> {
  const names = (await store.list()).filter((name) => !except.includes(name));
  await store.delete(names.filter((name) => Object.values(copies).some((prefix) => name.startsWith(prefix))));
}

import type { ByteSink } from '../ask/receive-snapshot.js';
import { SnapshotDamaged } from './encryption.js';
import type { SnapshotStore } from './store.js';
import type { StoredFile } from './stored-file.js';

/** A snapshot that failed its inspection. */
interface Bad {
  readonly kind: 'bad';
  readonly because: string;
}

/** How a service's snapshots are downloaded and inspected. */
export interface SnapshotRules<Good extends { readonly kind: 'good' }> {
  readonly receive: (sink: ByteSink) => Promise<unknown>;
  readonly inspect: (file: StoredFile) => Promise<Good | Bad>;
  /** The last log position that the snapshot contains. */
  readonly reached: (good: Good) => number;
  /** The service's word for a log position in messages, such as `index` or `revision`. */
  readonly counts: string;
}

/**
 * Takes a snapshot, stores it and inspects the stored file. A bad one is discarded. An existing good snapshot with this name is reused if
 * it reaches the requested position.
 */
export async function saveSnapshot<Good extends { readonly kind: 'good' }>(
  store: SnapshotStore,
  wanted: { readonly name: string; readonly atLeast: number },
  rules: SnapshotRules<Good>,
): Promise<Good | Bad> {
  const { name, atLeast } = wanted;
  const earlier = await inspectKept(store, name, rules);
  if (earlier?.kind === 'good' && rules.reached(earlier) >= atLeast) return earlier;
  await store.keep(name, async (sink) => {
    await rules.receive(sink);
  });
  const verdict = reaching(await inspectKept(store, name, rules), atLeast, rules);
  if (verdict.kind === 'bad') await store.discard(name);
  return verdict;
}

async function inspectKept<Good extends { readonly kind: 'good' }>(
  store: SnapshotStore,
  name: string,
  rules: SnapshotRules<Good>,
): Promise<Good | Bad | null> {
  try {
    await using file = await store.open(name);
    return file === null ? null : await rules.inspect(file);
  } catch (error) {
    if (error instanceof SnapshotDamaged) return { kind: 'bad', because: 'it cannot be decrypted' };
    throw error;
  }
}

function reaching<Good extends { readonly kind: 'good' }>(
  verdict: Good | Bad | null,
  atLeast: number,
  { reached, counts }: SnapshotRules<Good>,
): Good | Bad {
  if (verdict === null) return { kind: 'bad', because: 'the saved snapshot has disappeared' };
  if (verdict.kind === 'bad') return verdict;
  const ends = reached(verdict);
  if (ends >= atLeast) return verdict;
  const because = `it is stale: it ends at ${counts} ${String(ends)}, but ${String(atLeast)} was written before it was taken`;
  return { kind: 'bad', because };
}

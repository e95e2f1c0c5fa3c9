import { type CallOptions, sentinelState } from '@moult/member-probe';
import type { EtcdClient } from '../client/client.js';
import type { KeysRead, KeyValue } from '../client/kv.js';

/** A marker key that is written to the cluster and later read from each member, to prove that the member kept its data. */
export interface Sentinel {
  readonly key: string;
  readonly value: string;
  /** The revision of the write. A member that has reached it must have the value. */
  readonly revision: number;
}

/** A sentinel's state in a member's own data. `behind`: the member has not applied the write yet. */
export type ObservedSentinel =
  | { readonly kind: 'readable' }
  | { readonly kind: 'behind'; readonly revision: number; readonly needed: number }
  | { readonly kind: 'missing'; readonly revision: number }
  | { readonly kind: 'different'; readonly modRevision: number };

/** The outcome of writing a sentinel: `written` now or earlier, or `taken` if the key holds another value. */
export type SentinelWritten =
  | { readonly kind: 'written'; readonly sentinel: Sentinel }
  | { readonly kind: 'taken'; readonly because: string };

/** Writes a sentinel unless its key exists, and gets its revision with a linearizable read. Idempotent. */
export async function writeSentinel(
  client: EtcdClient,
  { key, value }: { readonly key: string; readonly value: string },
  options: CallOptions = {},
): Promise<SentinelWritten> {
  await client.writeKeyIf({ key, value, modRevision: 0 }, options);
  const [entry] = (await client.readKey(key, 'linearizable', options)).entries;
  if (entry === undefined) return { kind: 'taken', because: `another client keeps deleting ${key}` };
  if (textOf(entry) !== value) return { kind: 'taken', because: `${key} holds another value` };
  return { kind: 'written', sentinel: { key, value, revision: entry.modRevision } };
}

/** Compares a member's keys with a sentinel. The keys and their revision must come from one response. Pure. */
export function judgeSentinel(sentinel: Sentinel, { entries, revision }: KeysRead): ObservedSentinel {
  const entry = entries.find(({ key }) => key === sentinel.key);
  if (entry !== undefined) {
    const same = textOf(entry) === sentinel.value && entry.modRevision === sentinel.revision;
    return same ? { kind: 'readable' } : { kind: 'different', modRevision: entry.modRevision };
  }
  if (revision < sentinel.revision) return { kind: 'behind', revision, needed: sentinel.revision };
  return { kind: 'missing', revision };
}

/**
 * Whether a member has every sentinel key that the cluster has. `unread`: the member has not applied those writes yet, or the cluster's
 * list could not be read.
 */
export function sentinelsOn(cluster: KeysRead | null, own: KeysRead): 'readable' | 'missing' | 'unread' {
  const each = cluster?.entries.map((entry) => {
    const sentinel = { key: entry.key, value: textOf(entry), revision: entry.modRevision };
    return judgeSentinel(sentinel, own).kind;
  });
  return sentinelState(each ?? null);
}

function textOf({ value }: KeyValue): string {
  return Buffer.from(value).toString('utf8');
}

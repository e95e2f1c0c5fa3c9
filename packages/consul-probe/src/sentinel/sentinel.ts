import type { CallOptions } from '@moult/member-probe';
import type { ConsulClient } from '../client/client.js';
import type { KeyValue } from '../client/kv.js';

/** A marker key that is written to the cluster and later read from each member, to prove that the member kept its data. */
export interface Sentinel {
  readonly key: string;
  readonly value: string;
  /** Raft index of the write: a member that has applied it has the value. */
  readonly index: number;
}

/** The state of a sentinel in a member's own data. `behind`: the member has not applied the write yet, so the key's absence proves nothing. */
export type ObservedSentinel =
  | { readonly kind: 'readable' }
  | { readonly kind: 'behind'; readonly appliedIndex: number; readonly needed: number }
  | { readonly kind: 'missing'; readonly appliedIndex: number }
  | { readonly kind: 'different'; readonly modifyIndex: number };

/** The outcome of writing a sentinel: `written` now or earlier, or `taken` if the key holds another value. */
export type SentinelWritten =
  | { readonly kind: 'written'; readonly sentinel: Sentinel }
  | { readonly kind: 'taken'; readonly because: string };

/** Writes a sentinel unless its key exists, and gets its Raft index with a consistent read. Idempotent. */
export async function writeSentinel(
  client: ConsulClient,
  { key, value }: { readonly key: string; readonly value: string },
  options: CallOptions = {},
): Promise<SentinelWritten> {
  await client.writeKey({ key, value, cas: 0 }, options);
  const { entries } = await client.readKey(key, 'consistent', options);
  const [entry] = entries;
  if (entry === undefined) return { kind: 'taken', because: `another client keeps deleting ${key}` };
  if (textOf(entry) !== value) return { kind: 'taken', because: `${key} holds another value` };
  return { kind: 'written', sentinel: { key, value, index: entry.modifyIndex } };
}

/** Reads a sentinel from a member's own data. The applied index is read first, so the data is at least that recent. */
export async function readSentinel(
  member: ConsulClient,
  sentinel: Sentinel,
  options: CallOptions = {},
): Promise<ObservedSentinel> {
  const appliedIndex = (await member.agentSelf(options)).raft?.appliedIndex ?? 0;
  const { entries } = await member.readKey(sentinel.key, 'stale', options);
  return judgeSentinel(sentinel, appliedIndex, entries);
}

/** Compares a member's entries with a sentinel. Pure. */
export function judgeSentinel(
  sentinel: Sentinel,
  appliedIndex: number,
  entries: readonly KeyValue[],
): ObservedSentinel {
  const entry = entries.find(({ key }) => key === sentinel.key);
  if (entry !== undefined) {
    const same = textOf(entry) === sentinel.value && entry.modifyIndex === sentinel.index;
    return same ? { kind: 'readable' } : { kind: 'different', modifyIndex: entry.modifyIndex };
  }
  if (appliedIndex < sentinel.index) return { kind: 'behind', appliedIndex, needed: sentinel.index };
  return { kind: 'missing', appliedIndex };
}

function textOf({ value }: KeyValue): string {
  return Buffer.from(value).toString('utf8');
}

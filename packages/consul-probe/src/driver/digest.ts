import { createHash } from 'node:crypto';
import { sentinelState } from '@moult/member-probe';
import type { KeyValue } from '../client/kv.js';
import { judgeSentinel } from '../sentinel/sentinel.js';

/**
 * A digest of keys, values and their Raft indexes. It is equal on members with the same history, and differs on one that was bootstrapped
 * again, restored from elsewhere or has lost a write. It covers only Moult's sentinel keys, because Consul has no hash of all data at one
 * index and other keys may change between two reads.
 */
export function digestOf(entries: readonly KeyValue[]): string {
  const lines = entries
    .map(({ key, createIndex, modifyIndex, value }) => {
      const hash = createHash('sha256').update(value).digest('hex');
      return `${key} ${String(createIndex)} ${String(modifyIndex)} ${hash}`;
    })
    .sort();
  return createHash('sha256').update(lines.join('\n')).digest('hex');
}

/**
 * Whether a member has every sentinel key that the cluster has. `unread`: the member has not applied those writes yet, or the cluster's
 * list could not be read.
 */
export function sentinelsOn(
  cluster: readonly KeyValue[] | null,
  own: readonly KeyValue[],
  appliedIndex: number,
): 'readable' | 'missing' | 'unread' {
  const each = cluster?.map(({ key, value, modifyIndex }) => {
    const sentinel = { key, value: Buffer.from(value).toString('utf8'), index: modifyIndex };
    return judgeSentinel(sentinel, appliedIndex, own).kind;
  });
  return sentinelState(each ?? null);
}

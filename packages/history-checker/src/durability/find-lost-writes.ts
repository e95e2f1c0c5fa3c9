import { isAcknowledgedWrite, type History, type Operation, type Value } from '../history/operation.js';
import { byKey } from '../linearizability/by-key.js';
import type { FinalReads } from './final-reads.js';
import type { Finding } from './finding.js';
import { findDivergentMembers } from './members-that-differ.js';
import { type Origin, originOf } from './origin.js';

/**
 * Finds acknowledged writes that are missing on a member. A write is lost if the member has a provably older value: all possible writers of
 * that value finished before the write began. Writes that another acknowledged write certainly replaced are not checked. A write with an
 * unknown outcome can explain its own value at any time, but no other value.
 */
export function findLostWrites(history: History, members: FinalReads): Finding[] {
  return byKey(history).flatMap((keyHistory) => {
    const { key } = keyHistory;
    const last = lastWrites(keyHistory.operations.filter(isAcknowledgedWrite));
    const found = [...members].flatMap(([member, keys]): Finding[] => {
      const holds = keys.get(key)?.value ?? null;
      const origin = originOf(keyHistory, holds);
      if (origin.kind === 'nobody')
        return [{ kind: 'foreign-value', key, member, holds, failed: origin.failed }];
      return last
        .filter((write) => isOlder(origin, write, holds))
        .map((write) => ({ kind: 'lost-write', key, member, holds, write }));
    });
    return [...found, ...findDivergentMembers(keyHistory, members)];
  });
}

type Acknowledged = Extract<Operation, { readonly outcome: 'ok' }>;

/** Returns the acknowledged writes that may have been the last one, because no other write certainly replaced them. */
function lastWrites(writes: readonly Acknowledged[]): Acknowledged[] {
  const latestStart = writes.reduce((latest, { start }) => Math.max(latest, start), -Infinity);
  return writes.filter(({ end }) => end >= latestStart);
}

function isOlder(origin: Exclude<Origin, { kind: 'nobody' }>, write: Acknowledged, holds: Value): boolean {
  if (write.kind !== 'read' && write.value === holds) return false;
  return origin.writers.every((writer) => writer.outcome === 'ok' && writer.end < write.start);
}

import type { HashRead } from '../client/hash-kv.js';
import type { ClusterObservation } from '../gather/observation.js';
import { ownName } from './names.js';
import type { UnequalHashes } from './reason.js';

/**
 * The members whose data differs, or null. Only hashes with the same revision and compaction are compared, because compaction changes the
 * hash of the same data.
 */
export function unequalHashes({ members }: ClusterObservation): UnequalHashes | null {
  const read = members.flatMap(({ answer }) =>
    answer.kind === 'answered' && answer.hash.kind === 'read'
      ? [{ member: ownName(answer), ...answer.hash }]
      : [],
  );
  for (const one of read) {
    const comparable = read.filter((other) => isComparable(one, other));
    if (comparable.every(({ hash }) => hash === one.hash)) continue;
    const hashes = comparable.map(({ member, hash }) => ({ member, hash }));
    return { kind: 'unequal-hashes', revision: one.revision, hashes };
  }
  return null;
}

/**
 * The name of the member that has caused a CORRUPT alarm, or null. Safety rule: every member must report a hash, and all others must agree,
 * because the alarm names a follower even if the leader is the corrupt one.
 */
export function findCorruptMember(seen: ClusterObservation): string | null {
  const hasAlarm = seen.members.some(
    ({ answer }) =>
      answer.kind === 'answered' && answer.status.errors.some((text) => text.endsWith('alarm:CORRUPT')),
  );
  const hashes = unequalHashes(seen)?.hashes ?? [];
  if (!hasAlarm || hashes.length < Math.max(3, seen.members.length)) return null;
  const isOnlyOneToDiffer = (member: string): boolean =>
    new Set(hashes.filter((one) => one.member !== member).map(({ hash }) => hash)).size === 1;
  return hashes.find(({ member }) => isOnlyOneToDiffer(member))?.member ?? null;
}

function isComparable(a: HashRead, b: HashRead): boolean {
  return a.revision === b.revision && a.compactRevision === b.compactRevision;
}

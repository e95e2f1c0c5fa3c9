import { readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterTraits } from './rules.js';

/**
 * Derives the cluster's Consul version and election timeout from the members' reports. The oldest version counts, because the leader is
 * upgraded last. `unread` holds the fallback values for when no member responds, as before a cluster is created.
 */
export function traitsOf(seen: ObservedService, unread: ClusterTraits): ClusterTraits {
  const versions = seen.members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : []));
  const [oldest = unread.version] = versions.sort(byAge);
  return { version: oldest, electionTimeoutMs: seen.electionTimeoutMs ?? unread.electionTimeoutMs };
}

/** Sorts versions oldest first. An unparsable version counts as the oldest. */
function byAge(one: string, other: string): number {
  const [left, right] = [readVersion(one), readVersion(other)];
  if (left === null || right === null) return Number(left !== null) - Number(right !== null);
  return compareVersions(left, right);
}

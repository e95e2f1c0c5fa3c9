import { readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import type { ObservedMember } from '@moult/rolling-upgrade/internal';

/** The first release of 3.5 without known corruption bugs: https://github.com/etcd-io/etcd/blob/main/CHANGELOG/CHANGELOG-3.5.md */
const firstFixed = '3.5.23';

/** Warns if a member of the etcd in Moult's PostgreSQL images reports a version that can corrupt its data. Pure. */
export function warnOfEtcdVersion(members: readonly ObservedMember[]): readonly string[] {
  const affected = members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' && hasCorruptionBugs(answer.version) ? `${node} (${answer.version})` : [],
  );
  if (affected.length === 0) return [];
  return [
    `Patroni's etcd on ${affected.join(', ')} has known data corruption bugs, which ${firstFixed} fixes. Replace the nodes with a newly built image; with a definition, run build --refresh and then apply.`,
  ];
}

function hasCorruptionBugs(version: string): boolean {
  const [running, fixed] = [readVersion(version), readVersion(firstFixed)];
  return running !== null && fixed !== null && compareVersions(running, fixed) < 0;
}

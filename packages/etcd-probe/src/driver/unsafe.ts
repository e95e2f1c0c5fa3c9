import { answersOf } from '@moult/member-probe';
import type { UnsafeSetting } from '@moult/rolling-upgrade/internal';
import type { ClusterObservation } from '../gather/observation.js';
import { unequalHashes } from '../health/hashes.js';
import { nameOf } from '../health/names.js';
import { describeHashes } from '../health/reason.js';

/** Settings that make an upgrade unsafe. etcd's upgrade guides require a cluster without learners and alarms. */
export function unsafeSettings(seen: ClusterObservation): readonly UnsafeSetting[] {
  return once([...learners(seen), ...neverStarted(seen), ...alarms(seen), ...differing(seen)]);
}

function learners(seen: ClusterObservation): readonly UnsafeSetting[] {
  const because = 'a learner has no vote; promote it or remove it first';
  return answersOf(seen).flatMap(({ members }) =>
    members
      .filter(({ learner }) => learner)
      .map((one) => ({ node: nameOf(one), setting: 'learner', value: 'true', because })),
  );
}

function neverStarted(seen: ClusterObservation): readonly UnsafeSetting[] {
  const because = 'a member was added and has never started; start it or remove it first';
  return answersOf(seen).flatMap(({ members }) =>
    members
      .filter(({ name, learner }) => name === null && !learner)
      .map((one) => ({ node: nameOf(one), setting: 'member', value: 'never started', because })),
  );
}

/** Matches an alarm. Newer versions separate the fields with one or two spaces, depending on the build. */
const raised = /^memberID:(\d+)\s+alarm:(\w+)$/;

/** Extracts the active alarms from the members' status, where each appears as `memberID:… alarm:NOSPACE`. */
function alarms(seen: ClusterObservation): readonly UnsafeSetting[] {
  const all = answersOf(seen);
  return all.flatMap(({ status, members }) =>
    status.errors.flatMap((text) => {
      const [, memberId, value] = raised.exec(text) ?? [];
      if (memberId === undefined || value === undefined) return [];
      const whose = members.find(({ id }) => id === memberId);
      const node = whose === undefined ? BigInt(memberId).toString(16) : nameOf(whose);
      return [{ node, setting: 'alarm', value, because: alarmDescriptions[value] ?? 'an alarm is active' }];
    }),
  );
}

const alarmDescriptions: Readonly<Record<string, string>> = {
  NOSPACE:
    'the database has exceeded its quota and accepts no writes; raise quota-backend-bytes, or compact, defragment and disarm it first',
  CORRUPT: 'the data of this member differs from the others’; it has to be replaced by a fresh copy first',
};

function differing(seen: ClusterObservation): readonly UnsafeSetting[] {
  const found = unequalHashes(seen);
  if (found === null) return [];
  const counts = new Map<number, number>();
  for (const { hash } of found.hashes) counts.set(hash, (counts.get(hash) ?? 0) + 1);
  const most = Math.max(...counts.values());
  const odd = found.hashes.filter(({ hash }) => counts.get(hash) !== most);
  const suspects = odd.length > 0 ? odd : found.hashes;
  return suspects.map(({ member, hash }) => ({
    node: member,
    setting: 'data',
    value: hash.toString(16).padStart(8, '0'),
    because: describeHashes(found),
  }));
}

/** Removes duplicates, because every member reports the same learners and alarms. */
function once(all: readonly UnsafeSetting[]): readonly UnsafeSetting[] {
  return [...new Map(all.map((one) => [`${one.node} ${one.setting} ${one.value}`, one])).values()];
}

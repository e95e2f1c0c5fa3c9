import { readVersion } from '@moult/member-probe';
import type { ServiceRules } from '@moult/rolling-upgrade';
import type { Ruling, ObservedService } from '@moult/rolling-upgrade/internal';

/** The election timeout of the replica sets that Moult creates (ms). MongoDB's default is twice as long. */
export const electionTimeoutMs = 5_000;

/** The name of the fact with the members' feature compatibility version: `7.0`, or `7.0 to 8.0` while it changes. */
export const compatibilityFact = 'featureCompatibilityVersion';

/**
 * For each MongoDB series, the series that it can be upgraded to directly. Source:
 * https://www.mongodb.com/docs/manual/release-notes/8.0-upgrade-replica-set/ and the same page for the other series.
 */
const successors: Readonly<Record<string, readonly string[]>> = {
  '7.0': ['8.0'],
  '8.0': ['8.2', '8.3', '9.0'],
  '8.2': ['8.3'],
  '8.3': ['9.0'],
  '9.0': [],
};

/** The MongoDB series of a version, such as `8.0` for `8.0.23`. Null if the text is not a version. */
export function seriesOf(version: string): string | null {
  const read = readVersion(version);
  return read === null ? null : `${String(read.major)}.${String(read.minor)}`;
}

/** Orders versions and series from old to new. */
export function byAge(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}

/** The version rules, and the traits of the observed replica set. */
export function mongodbRules(seen: Pick<ObservedService, 'electionTimeoutMs'>): ServiceRules {
  return {
    traits: {
      name: 'mongodb',
      leadership: 'transfer',
      electionTimeoutMs: seen.electionTimeoutMs ?? electionTimeoutMs,
      snapshot: 'volume',
      longAbsence:
        'A member that is out for longer than the oplog window cannot catch up, and needs an initial sync.',
    },
    versionPath: (from, to, _unhealthy, facts) => change(from, to, facts?.[compatibilityFact]),
    wayBack: ({ from, to, facts }) => change(from, to, facts?.[compatibilityFact]),
  };
}

/**
 * Whether a version opens the data of an earlier series. Safety rule: the upgrade to that series must have been finalized. That is certain
 * without a record only for the first series, to which Moult cannot upgrade.
 */
export function opensOlderData(from: string, to: string, compatibility: string | undefined): boolean {
  const series = seriesOf(from) ?? '';
  const isFinalized = series === (compatibility ?? Object.keys(successors)[0]);
  return isFinalized && successors[series]?.includes(seriesOf(to) ?? '') === true;
}

function change(from: string, to: string, compatibility: string | undefined): Ruling {
  const [old, next] = [seriesOf(from), seriesOf(to)];
  if (from === to || (old !== null && old === next)) return { kind: 'allowed' };
  if (old === null || next === null)
    return refused(`"${old === null ? from : to}" is not a version of MongoDB`);
  const unknown = [old, next].find((series) => !(series in successors));
  if (unknown !== undefined)
    return refused(`Moult changes between the series ${Object.keys(successors).join(', ')}, not ${unknown}`);
  // If the feature compatibility version was not observed, assume the value that permits this upgrade or downgrade.
  return byAge(old, next) < 0
    ? upgrade(old, next, compatibility ?? old)
    : downgrade(old, next, compatibility ?? next);
}

function upgrade(old: string, next: string, compatibility: string): Ruling {
  const allowed = successors[old] ?? [];
  if (!allowed.includes(next))
    return refused(`a release series would be skipped: upgrade to ${allowed.join(' or ')} first`);
  // Allow the upgrade if the feature compatibility version matches the old series, or already names the new one. The latter means that this
  // member was left behind when the others were finalized, and it recovers on the new version.
  if (compatibility === old || compatibility.endsWith(next)) return { kind: 'allowed' };
  return refused(`${compatibilityFact} is still ${compatibility}: run the command finalize first`);
}

function downgrade(old: string, next: string, compatibility: string): Ruling {
  if (successors[next]?.includes(old) !== true) return refused('a release series would be skipped');
  if (compatibility !== next)
    return refused(`${compatibilityFact} is ${compatibility}, and ${next} does not start on such data`);
  return {
    kind: 'allowed',
    caution: `MongoDB does not support every downgrade, and none from 8.0 to 7.0 in the Community Edition. ${next} can still open the data of ${old}, because ${compatibilityFact} has not been raised.`,
  };
}

function refused(because: string): Ruling {
  return { kind: 'refused', because };
}

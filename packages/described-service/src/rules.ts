import { basename } from 'node:path';
import { compareVersions, goDurationMs, readVersion, type Version } from '@moult/member-probe';
import type { Ruling, ServiceRules } from '@moult/rolling-upgrade';
import type { LoadedDescription } from './format/load.js';

const engineNames = { marker: 'sentinel', member: 'member', same: 'digest' } as const;

const notChecked = {
  marker: 'that a returned member has a key that was written before it stopped',
  member: 'that a returned member has the id that it had before',
  same: 'that all members report the same cluster',
} as const;

/** Derives a service's rules from its YAML description: features such as leadership transfer, and the allowed upgrades and rollbacks. Pure. */
export function rulesOf({ name, path, description, digest }: LoadedDescription): ServiceRules {
  const { handOver, snapshot, electionTimeout, unproved = [] } = description;
  const ruling = (key: 'rollbacks' | 'upgrades', from: string, to: string): Ruling => {
    if (from === to) return { kind: 'allowed' };
    const [old, next] = [readVersion(from), readVersion(to)];
    if (old === null || next === null)
      return { kind: 'refused', because: `${old === null ? from : to} is not a version such as 1.2.3` };
    const [first, second] = [seriesOf(old), seriesOf(next)];
    const isForward = compareVersions(next, old) >= 0;
    if (key === 'upgrades' && !isForward) return { kind: 'refused', because: `${to} is older than ${from}` };
    const step = `${first} -> ${second}`;
    const isListed = (description[key] ?? []).some((one) => covers(one, old, next));
    if (isListed || (isForward && first === second)) return { kind: 'allowed' };
    return { kind: 'refused', because: `${basename(path)} does not list "${step}" under ${key}` };
  };
  return {
    traits: {
      name,
      leadership: handOver === undefined ? 'election' : 'transfer',
      electionTimeoutMs: goDurationMs(electionTimeout) ?? 0,
      snapshot: snapshot === undefined ? 'volume' : 'own',
      unproved: [...new Set(unproved)].map((proof) => engineNames[proof]),
      descriptionDigest: digest,
    },
    versionPath: (from, to) => ruling('upgrades', from, to),
    wayBack: ({ from, to }) => ruling('rollbacks', from, to),
  };
}

/** Whether a listed step covers a change. `1.9+` is that series or a later one, and `+2` at most two series ahead in the same major version. */
function covers(step: string, old: Version, next: Version): boolean {
  const [from = '', to = ''] = step.split(/ *-> */);
  const [major = 0, minor = 0] = from.split(/[.+]/).map(Number);
  const distance = old.major - major || old.minor - minor;
  if (from.endsWith('+') ? distance < 0 : distance !== 0) return false;
  if (to.startsWith('+')) return next.major === old.major && next.minor - old.minor <= Number(to);
  return to === 'newer' || to === seriesOf(next);
}

function seriesOf({ major, minor }: Version): string {
  return `${String(major)}.${String(minor)}`;
}

/**
 * The notices that every plan and report shows for a service description: which file applies, which checks it omits, and its own cautions.
 * Pure.
 */
export function cautionsOf({ name, path, description, digest }: LoadedDescription): readonly string[] {
  const { unproved = [], cautions = [] } = description;
  return [
    `The health checks of ${name} come from ${basename(path)} (digest ${digest.slice(0, 12)}). Moult does not verify that the members hold the same data.`,
    ...unproved.map((proof) => `Not checked: ${notChecked[proof]}.`),
    ...cautions,
  ];
}

import { readVersion } from '@moult/member-probe';
import { compareVersions, rowAbout, type Version } from '@moult/member-probe/internal';
import type { Ruling, DowngradeQuery } from '@moult/rolling-upgrade/internal';
import { longTermStops, stops, versionRows } from './rows.js';

/**
 * HashiCorp allows "at most 2 major versions" per upgrade, meaning for example 1.12 to 1.14.
 * https://developer.hashicorp.com/consul/docs/upgrade/instructions
 */
const maxMinors = 2;

/** The suffix of Consul Enterprise versions. */
const enterprise = '+ent';

/** 1.22 is the last minor version before 2.0. https://developer.hashicorp.com/consul/docs/release-notes */
const lastMinorOfOne = 22;

/**
 * Whether a server may be upgraded from one version to the other in one step. An allowed step may have a warning; a refusal may name the
 * version to go to first.
 */
export function versionPath(from: string, to: string): Ruling {
  if (from === to) return { kind: 'allowed' };
  const ruling = rulingOf(from, to);
  if (ruling.kind === 'refused') return ruling;
  const warning = rowAbout(versionRows, 'warned', { from, to });
  return warning === undefined ? ruling : { kind: 'allowed', caution: `Consul ${to}: ${warning.because}.` };
}

function rulingOf(from: string, to: string): Ruling {
  const [old, next] = [readVersion(from), readVersion(to)];
  if (old === null) return refused(`"${from}" is not a version`);
  if (next === null) return refused(`"${to}" is not a version`);
  if (compareVersions(next, old) < 0) {
    const because = 'Consul does not support going to an older version on data a newer one has written';
    return refused(because, from);
  }
  const bad = rowAbout(versionRows, 'refused', { from, to });
  if (bad?.from === 'any')
    return refused(`${to} is not to be used: ${bad.because}`, stopAt(minorOf(next), to));
  // The current patch version blocks the step, so suggest the latest patch of the same minor version.
  if (bad !== undefined) return refused(bad.because, stopAt(minorOf(old), to));
  if (rowAbout(versionRows, 'allowed', { from, to }) !== undefined) return { kind: 'allowed' };
  if (old.major === next.major && next.minor - old.minor <= maxMinors) return { kind: 'allowed' };
  const stop = stopBefore({ from, to }, old, next);
  const rule =
    old.major === next.major
      ? `at most ${String(maxMinors)} minor versions at once are supported${isEnterprise({ from, to }) ? ', or one long-term support version to the next' : ''}`
      : 'HashiCorp has no instructions for this step to another major version';
  return refused(`${rule}; go to ${stop} first`, stopAt(stop, to));
}

interface Step {
  readonly from: string;
  readonly to: string;
}

const isEnterprise = ({ from, to }: Step): boolean => from.includes(enterprise) && to.includes(enterprise);

const minorOf = ({ major, minor }: Version): string => `${String(major)}.${String(minor)}`;

/**
 * The patch version of a minor series at which a multi-step upgrade should stop, in the edition (Community or Enterprise) of the target
 * version. Both editions share version numbers, but Enterprise gets patches for longer.
 */
function stopAt(minor: string, to: string): string | undefined {
  if (!to.includes(enterprise)) return stops[minor];
  const stop = longTermStops[minor] ?? stops[minor];
  return stop === undefined ? undefined : `${stop}${enterprise}`;
}

/** The next minor version of an upgrade that needs several steps: the first of the new major version, or the furthest that one step allows. */
function stopBefore(step: Step, old: Version, next: Version): string {
  const first = `${String(next.major)}.0`;
  if (
    old.major !== next.major &&
    rowAbout(versionRows, 'allowed', { ...step, to: `${first}.0` }) !== undefined
  )
    return first;
  const longTerm = isEnterprise(step) ? nextLongTerm(old) : null;
  return `${String(old.major)}.${String(longTerm ?? Math.min(old.minor + maxMinors, lastMinorOfOne))}`;
}

/**
 * The minor version of Consul Enterprise's next long-term support (LTS) series, or null if one upgrade cannot reach it. Only LTS series get
 * fixes for longer than a year.
 */
function nextLongTerm(old: Version): number | null {
  const minors = Object.keys(longTermStops).map((stop) => Number(stop.split('.')[1]));
  const next = minors.find((minor) => minor > old.minor);
  if (next === undefined) return null;
  return minors.includes(old.minor) || next - old.minor <= maxMinors ? next : null;
}

/**
 * Whether a rollback is allowed. A rollback to an older Consul never is, even in a mixed cluster, because it may be unable to read the
 * newer data. The operator must restore the copy that the upgrade took; see docs/services/consul.md.
 */
export function wayBack({ from, to, spread }: DowngradeQuery): Ruling {
  const [now, then] = [readVersion(from), readVersion(to)];
  if (now === null || then === null) return refused(`"${now === null ? from : to}" is not a version`);
  if (compareVersions(then, now) >= 0) return { kind: 'allowed' };
  const who = spread === 'mixed' ? 'the members that run it' : 'every member';
  return refused(
    `Consul does not support older versions on newer data, and ${who} may have written some; ` +
      'restore the copy that was taken before the upgrade instead (see backup list)',
  );
}

function refused(because: string, next?: string): Ruling {
  return { kind: 'refused', because, ...(next === undefined ? {} : { next }) };
}

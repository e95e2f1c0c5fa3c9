import { readVersion } from '@moult/member-probe';
import { compareVersions, rowAbout, type Version, type VersionStep } from '@moult/member-probe/internal';
import type { Ruling, DowngradeQuery } from '@moult/rolling-upgrade/internal';
import { damagingRows, stops, versionRows } from './rows.js';

/** Whether a member may be upgraded from one version to the other in one step. A refusal may name the version to go to first. */
export function versionPath(from: string, to: string, facts?: VersionStep['facts']): Ruling {
  if (from === to) return allowed;
  const [old, next] = [readVersion(from), readVersion(to)];
  if (old === null) return refused(`"${from}" is not a version`);
  if (next === null) return refused(`"${to}" is not a version`);
  const rule = rowAbout(versionRows, 'refused', { from, to, facts });
  if (rule?.from === 'any') return refused(`${to} is not to be used: ${rule.because}`, stopAt(next));
  if (old.major !== next.major)
    return refused('etcd has no instructions for this step to another major version');
  if (next.minor < old.minor) return refused('this is a downgrade, which only a rollback may do');
  if (next.minor > old.minor + 1) {
    const stop = `${String(old.major)}.${String(old.minor + 1)}`;
    return refused(`etcd goes one minor version at a time; go to ${stop} first`, stops[stop]);
  }
  // A rule refuses this upgrade because of either the cluster's state or its current patch version. Suggest a newer patch only in the
  // second case.
  if (rule !== undefined) return refused(rule.because, rule.where === undefined ? stopAt(old) : undefined);
  const warning = rowAbout(versionRows, 'warned', { from, to, facts });
  return warning === undefined ? allowed : { kind: 'allowed', caution: `etcd ${to}: ${warning.because}.` };
}

const stopAt = ({ major, minor }: Version): string | undefined => stops[`${String(major)}.${String(minor)}`];

/** How this version can damage data, and the latest known patch version of its series. Undefined if no such bug is known. Pure. */
export function findDataDamage(version: string): { because: string; instead: string } | undefined {
  const step = { from: version, to: version };
  const row = rowAbout(damagingRows, 'refused', step) ?? rowAbout(damagingRows, 'warned', step);
  const parsed = readVersion(version);
  const instead = parsed === null ? undefined : stopAt(parsed);
  return row === undefined || instead === undefined ? undefined : { because: row.because, instead };
}

/** Whether the two versions differ by more than a patch level. */
export function isMinorStep(from: string, to: string): boolean {
  const [old, next] = [readVersion(from), readVersion(to)];
  return old?.major !== next?.major || old?.minor !== next?.minor;
}

/**
 * Whether a rollback to an older version is allowed. While one member still runs the old minor version, the cluster version stays there and
 * the data remains compatible. Once all are upgraded, it is raised permanently: https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/
 * ("Rollback"). Since 3.6, an operator can lower it again: https://etcd.io/docs/v3.6/downgrades/downgrade_3_6/
 */
export function wayBack({ from, to, spread, facts }: DowngradeQuery): Ruling {
  const [now, then] = [readVersion(from), readVersion(to)];
  if (now === null || then === null) return refused(`"${now === null ? from : to}" is not a version`);
  if (now.major === then.major && now.minor === then.minor) return allowed;
  if (compareVersions(then, now) > 0) return versionPath(from, to, facts);
  if (now.major !== then.major || now.minor - then.minor > 1) {
    return refused(
      `${to} is more than one minor version behind ${from}; use the volume snapshot taken before the upgrade`,
    );
  }
  return oneMinorBack({ from, to, spread, facts }, now);
}

function oneMinorBack(
  { from, to, spread, facts }: Pick<DowngradeQuery, 'from' | 'to' | 'spread'> & Pick<VersionStep, 'facts'>,
  { minor }: Version,
): Ruling {
  // A version that is refused as an upgrade target is still allowed for a rollback, because the cluster already ran it.
  const ofThisStep = versionRows.filter((row) => row.from !== 'any');
  const rule = rowAbout(ofThisStep, 'refused', { from, to, facts });
  if (rule !== undefined) return refused(rule.because);
  const isLowered = !isMinorStep(facts?.['cluster version'] ?? from, to);
  if (spread === 'mixed' || isLowered) return allowed;
  const api = minor >= 6 ? 'enable the downgrade in etcd itself first, or ' : '';
  return refused(
    `every member runs ${from} and the cluster version was raised, so the old version cannot read the data; ${api}use the volume snapshot taken before the upgrade`,
  );
}

const allowed: Ruling = { kind: 'allowed' };

function refused(because: string, next?: string): Ruling {
  return { kind: 'refused', because, ...(next === undefined ? {} : { next }) };
}

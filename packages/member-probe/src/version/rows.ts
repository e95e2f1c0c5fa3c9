import { compareVersions, readVersion, type Version } from './version.js';

/** Versions from the oldest to the newest, both included. */
type VersionRange = readonly [oldest: string, newest: string];

/** A rule about upgrades between two version ranges, with its source. */
export interface VersionRow {
  /** The versions to upgrade from, or `any` if only the target matters. */
  readonly from: VersionRange | 'any';
  readonly to: VersionRange;
  /** `allowed` overrides the general rule. `warned` allows the step with a warning. */
  readonly ruling: 'allowed' | 'warned' | 'refused';
  readonly because: string;
  /** The URL of the publisher's documentation. */
  readonly source: string;
  /** Limits the rule to clusters in which the driver observes this fact with this value. */
  readonly where?: readonly [fact: string, value: string];
  /** Limits the rule to upgrades between versions with this suffix, such as `+ent`. */
  readonly edition?: string;
}

/** A feature that needs a minimum version. */
export interface VersionFloor {
  readonly since: string;
  readonly what: string;
  /** The URL of the publisher's documentation. */
  readonly source: string;
}

/** An upgrade from one version to another, with the observed facts about the cluster. */
export interface VersionStep {
  readonly from: string;
  readonly to: string;
  readonly facts?: Readonly<Record<string, string>> | undefined;
}

/** The first rule with this ruling that matches an upgrade. Pure. */
export function rowAbout(
  rows: readonly VersionRow[],
  ruling: VersionRow['ruling'],
  { from, to, facts = {} }: VersionStep,
): VersionRow | undefined {
  const [old, next] = [readVersion(from), readVersion(to)];
  if (old === null || next === null) return undefined;
  return rows.find(
    (row) =>
      row.ruling === ruling &&
      (row.from === 'any' || isIn(row.from, old)) &&
      isIn(row.to, next) &&
      (row.where === undefined || facts[row.where[0]] === row.where[1]) &&
      (row.edition === undefined || (from.includes(row.edition) && to.includes(row.edition))),
  );
}

/** Formats a service's version rules as a Markdown table. */
export function versionTable(rows: readonly VersionRow[]): string {
  const lines = rows.map(({ from, to, ruling, because, source, where, edition }) => {
    const only = [
      ...(where === undefined ? [] : [`where ${where.join(' is ')}`]),
      ...(edition === undefined ? [] : [`${edition} only`]),
    ].join(', ');
    return `| ${from === 'any' ? 'any' : spanOf(from)} | ${spanOf(to)} | ${ruling}${only === '' ? '' : ` (${only})`} | ${because} | <${source}> |`;
  });
  return ['| from | to | ruling | because | source |', '|---|---|---|---|---|', ...lines].join('\n');
}

/** Formats a service's minimum versions as a Markdown table. */
export function floorTable(floors: Readonly<Record<string, VersionFloor>>): string {
  const lines = Object.values(floors).map(
    ({ since, what, source }) => `| ${since} | ${what} | <${source}> |`,
  );
  return ['| since | what | source |', '|---|---|---|', ...lines].join('\n');
}

function spanOf([oldest, newest]: VersionRange): string {
  return oldest === newest ? oldest : `${oldest} to ${newest.replace(/\.999/g, '.x')}`;
}

function isIn([oldest, newest]: VersionRange, version: Version): boolean {
  const [low, high] = [readVersion(oldest), readVersion(newest)];
  if (low === null || high === null) throw new Error(`${oldest} to ${newest} is not a valid version range`);
  return compareVersions(version, low) >= 0 && compareVersions(version, high) <= 0;
}

import type { ServiceRules } from '@moult/rolling-upgrade';
import type { Ruling, DowngradeQuery } from '@moult/rolling-upgrade/internal';

/**
 * PostgreSQL's traits and its rules for upgrades and rollbacks. Minor versions share a data format and can replicate from each other, but a
 * standby needs its primary's major version: https://www.postgresql.org/docs/current/warm-standby.html#STANDBY-PLANNING
 */
export const postgresRules: ServiceRules = {
  traits: {
    name: 'postgres',
    leadership: 'transfer',
    // A standby reports a lost primary after this long without a message.
    electionTimeoutMs: 5_000,
    snapshot: 'volume',
  },
  versionPath: upgradeStep,
  wayBack: back,
};

/** The rules for adopted clusters, which allow only minor versions. A major upgrade needs programs that only Moult's images have. */
export const adoptedRules: ServiceRules = {
  traits: postgresRules.traits,
  versionPath: minorStep,
  wayBack: ({ from, to }) => minorStep(from, to),
};

/** By major version, the first minor release that gives columns the option `pg_attver`. The pg_upgrade of an earlier one rejects it. */
const columnVersionsSince: Readonly<Record<number, number>> = { 15: 20, 16: 16, 17: 12, 18: 7 };

function hasColumnVersions(version: string, major: number): boolean {
  return Number(version.split('.')[1]) >= (columnVersionsSince[major] ?? 0);
}

function upgradeStep(from: string, to: string): Ruling {
  const ruling = step(from, to);
  const [major, next] = [majorOf(from), majorOf(to)];
  if (ruling.kind === 'allowed' || major === null || next === null) return ruling;
  if (major < next && hasColumnVersions(from, major) && !hasColumnVersions(to, next)) {
    const because = `${to} was released before ${from}, and cannot convert its tables: use the newest release of ${String(next)}`;
    return { kind: 'refused', because };
  }
  // The planner prints this refusal if the image lacks the running major version.
  const remedy = `To upgrade to a later major version, build its image with service.upgradeFrom: ${String(major)}`;
  return { ...ruling, because: `${ruling.because}. ${remedy}` };
}

function minorStep(from: string, to: string): Ruling {
  const ruling = step(from, to);
  return ruling.kind === 'allowed' ? ruling : { kind: 'refused', because: ruling.because };
}

function step(from: string, to: string): Ruling {
  if (from === to) return { kind: 'allowed' };
  const [old, next] = [majorOf(from), majorOf(to)];
  if (old === null || next === null)
    return { kind: 'refused', because: `"${old === null ? from : to}" is not a version of PostgreSQL` };
  if (old === next) return { kind: 'allowed' };
  const because = `${to} cannot read the data of ${from}, nor replicate from it: another major version needs pg_upgrade`;
  if (old > next) return { kind: 'refused', because };
  return {
    kind: 'refused',
    because,
    converts: `The data is converted for PostgreSQL ${String(next)} after the last node: writes are refused while pg_upgrade runs, which takes ten seconds to a minute for a small database. One standby is converted with the primary, and confirms every new commit. Another keeps the old data for a rollback.`,
  };
}

/**
 * Whether a rollback is allowed. A rollback of a major upgrade needs the old version's data files, which a standby keeps, and loses every
 * later write.
 */
function back({ from, to, facts }: DowngradeQuery): Ruling {
  const ruling = step(from, to);
  const major = majorOf(to);
  if (ruling.kind === 'allowed' || major === null) return ruling;
  if (facts?.['kept'] !== String(major))
    return {
      ...ruling,
      because: `${ruling.because}, and the data of ${String(major)} is not kept any more by a member that answers`,
    };
  return {
    ...ruling,
    converts: `Everything that was written since the data was converted from PostgreSQL ${String(major)} is lost to the cluster. It stays on the volumes until the data is converted again, and in a snapshot. Commits wait until a second member has copied the old data.`,
  };
}

/** The major version of `15.18` or `18beta1`. Versions have two parts since PostgreSQL 10: https://www.postgresql.org/support/versioning/ */
function majorOf(version: string): number | null {
  const [, major] = /^(\d{2,})(?:\.\d+|(?:beta|rc)\d+)$/.exec(version) ?? [];
  return major === undefined ? null : Number(major);
}

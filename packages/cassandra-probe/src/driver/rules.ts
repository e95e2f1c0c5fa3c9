import { readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import type { ServiceRules } from '@moult/rolling-upgrade';
import type { Ruling } from '@moult/rolling-upgrade/internal';

/**
 * The minimum bake time (ms). A peer buffers hints for 10 s and takes up to 10 s more to report them, so a restarted node must be watched
 * for more than 20 s.
 */
export const minBakeMs = 25_000;

/** The stages from 4.1 to 5.0, in order: 4.1, and the three storage compatibility modes of 5.0. */
const stages = [/^4\.1\.\d+$/, /^5\.0\.\d+\+cassandra-4$/, /^5\.0\.\d+\+upgrading$/, /^5\.0\.\d+$/];

const suffixes = ['', '+cassandra-4', '+upgrading', ''];

/**
 * The oldest version that may run in a cluster with 5.0. Older patch versions send no hints to members with a different schema version, as
 * those of 5.0 have (CASSANDRA-20118).
 */
const oldestMixed = { major: 4, minor: 1, patch: 8 };

const closesRollback: Readonly<Record<number, string>> = {
  1: 'A rollback to 4.1 is possible only until the last node runs 5.0. Change no schema and run no data repair until then.',
  2: 'A node cannot be rolled back once it has started in the mode UPGRADING, because it writes the file format of 5.0 at once.',
};

/** Cassandra's traits and version rules. */
export const cassandraRules: ServiceRules = {
  traits: {
    name: 'cassandra',
    leadership: 'none',
    minBakeMs,
    snapshot: 'volume',
    longAbsence:
      'After max_hint_window (3 hours by default), peers stop storing hints for a node that is out. It then needs a data repair, which the run waits for.',
  },
  versionPath: (from, to) => ruling(from, to, upgrade),
  wayBack: ({ from, to, spread }) => ruling(from, to, spread === 'mixed' ? downgradeWhileMixed : downgrade),
};

/** A Cassandra version, and its position on the upgrade path from 4.1 to 5.0 (an index into {@link stages}). */
interface Staged {
  readonly version: string;
  readonly stage: number;
}

function ruling(from: string, to: string, rule: (from: Staged, to: Staged) => Ruling): Ruling {
  if (from === to) return { kind: 'allowed' };
  const staged = (version: string): Staged => ({
    version,
    stage: stages.findIndex((one) => one.test(version)),
  });
  const unknown = [from, to].find((version) => staged(version).stage < 0);
  if (unknown !== undefined)
    return { kind: 'refused', because: `Moult supports Cassandra 4.1 and 5.0, not ${unknown}` };
  return rule(staged(from), staged(to));
}

function upgrade(from: Staged, to: Staged): Ruling {
  if (to.stage <= from.stage) return downgrade(from, to);
  if (to.stage > from.stage + 1) {
    const inStage = (stage: number): string => `${to.version.split('+')[0] ?? ''}${suffixes[stage] ?? ''}`;
    const next = inStage(from.stage + 1);
    const unchanged = from.stage === 0 ? '' : `, or keep the mode with ${inStage(from.stage)}`;
    return {
      kind: 'refused',
      because: `a storage compatibility mode would be skipped: upgrade to ${next} first${unchanged}`,
      next,
    };
  }
  if (compareVersions(readVersion(from.version) ?? oldestMixed, oldestMixed) < 0)
    return {
      kind: 'refused',
      because: 'hints are not delivered between it and 5.0: upgrade to 4.1.8 or newer first',
    };
  const caution = closesRollback[to.stage];
  return { kind: 'allowed', ...(caution === undefined ? {} : { caution }) };
}

/**
 * Decides whether a downgrade is allowed. It is allowed between patch versions in the same storage compatibility mode, and from the mode
 * `NONE` to `UPGRADING`, because both write the same format.
 */
function downgrade(from: Staged, to: Staged): Ruling {
  if (to.stage === from.stage || to.stage >= 2) return { kind: 'allowed' };
  return {
    kind: 'refused',
    because: `${to.version} may be unable to read the data that ${from.version} has written`,
  };
}

/**
 * A rollback from 5.0 to 4.1 is allowed only in a mixed cluster (tested with 4.1.10 and 5.0.9). Once all nodes run 5.0, its additions to
 * the system keyspaces may be in use.
 */
function downgradeWhileMixed(from: Staged, to: Staged): Ruling {
  if (from.stage !== 1 || to.stage !== 0) return downgrade(from, to);
  const caution = 'Back on 4.1, a node logs errors for the compaction history that 5.0 wrote, and skips it.';
  return { kind: 'allowed', caution };
}

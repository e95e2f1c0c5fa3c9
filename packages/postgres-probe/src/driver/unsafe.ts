import { answersOf, readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import type { UnsafeSetting } from '@moult/rolling-upgrade/internal';
import type { ClusterObservation, MemberFacts } from '../gather/observation.js';
import { type Consensus, findUpstreamStandby } from '../health/consensus.js';
import { isDelayed } from '../gather/position.js';
import { type ClusterOrigin, formatPatronictl, formatPsql } from '../health/printed-commands.js';

/** Settings that make an upgrade unsafe, each with its remedy. */
export function unsafeSettings(
  seen: ClusterObservation,
  { leader }: Consensus,
  origin: ClusterOrigin,
): readonly UnsafeSetting[] {
  return [
    ...(leader === null ? [] : [...paused(leader, origin), ...unarchived(leader)]),
    ...answersOf(seen).flatMap(ownSettings),
    ...answersOf(seen).flatMap(reportCascade),
    ...answersOf(seen).flatMap(reportDeniedArchive),
  ];
}

function reportCascade(facts: MemberFacts): readonly UnsafeSetting[] {
  const value = findUpstreamStandby(facts);
  const because =
    'it cannot be a synchronous standby, and loses its stream when that member stops; remove the tag first';
  return value === null ? [] : [{ node: facts.patroni.name, setting: 'replicatefrom', value, because }];
}

function paused({ patroni }: MemberFacts, origin: ClusterOrigin): readonly UnsafeSetting[] {
  const resume = formatPatronictl(origin, 'resume', patroni.scope);
  const because = `Patroni is paused, so stopping it would leave PostgreSQL running; run "${resume}" on ${patroni.name} first`;
  return patroni.paused ? [{ node: patroni.name, setting: 'pause', value: 'true', because }] : [];
}

/** Reports a standby that could not archive after a switchover. The first node of an upgrade thus tests a new archive. */
function reportDeniedArchive({ patroni, database }: MemberFacts): readonly UnsafeSetting[] {
  if (!database.recovering || database.deniedArchive === undefined) return [];
  const because = `it cannot write to the archive, so it must not become the primary: ${database.deniedArchive.trim()}`;
  return [
    {
      node: patroni.name,
      setting: 'archive_command',
      value: 'denied',
      because,
      by: 'image',
      blocksRepairOf: [],
    },
  ];
}

/**
 * Reports a failing WAL archive. Only the primary is checked, because standbys do not archive by default. Safety rule: it blocks no repair
 * of a standby, because the unarchived WAL stays on the primary.
 */
function unarchived({
  patroni,
  database: { failedArchive, failedBackup },
}: MemberFacts): readonly UnsafeSetting[] {
  const because = 'it fails, so backups end at that file and WAL fills the volume; fix the archive first';
  // Only Moult's own archive reports failed backups. If the last change has turned it on, a rollback is the remedy.
  const origin = failedBackup === undefined ? {} : ({ by: 'image' } as const);
  if (failedArchive === undefined || failedArchive === null) return [];
  const node = patroni.name;
  return [
    { node, setting: 'archive_command', value: failedArchive, because, blocksRepairOf: [node], ...origin },
  ];
}

function ownSettings({ patroni: { name, version }, order = [] }: MemberFacts): readonly UnsafeSetting[] {
  const wrong = order.flatMap((one) =>
    one.kind === 'wrong'
      ? [
          {
            node: name,
            setting: 'locales',
            value: `${one.database}: ${one.index}`,
            because: `this image sorts text in another order than the index, and loses rows of it as the primary: ${one.says}`,
            by: 'image' as const,
          },
        ]
      : [],
  );
  return isOlder(version, '3.1.0')
    ? [
        ...wrong,
        {
          node: name,
          setting: 'Patroni',
          value: version,
          // Source for this warning: https://patroni.readthedocs.io/en/latest/releases.html#version-3-1-0
          because:
            'before 3.1 it may reacquire the leader lock after a partition and cause split brain; update it first',
        },
      ]
    : wrong;
}

/** Warnings that do not block an upgrade. */
export function cautionsOf(
  seen: ClusterObservation,
  { leader }: Consensus,
  origin: ClusterOrigin,
): readonly string[] {
  const early = answersOf(seen).filter(({ patroni }) => isOlder(patroni.version, '4.0.0'));
  return [
    ...answersOf(seen)
      .filter(isDelayed)
      .map(
        ({ patroni: { name } }) =>
          `${name} has a recovery_min_apply_delay. Remove it before an upgrade, which waits for members to replay the WAL.`,
      ),
    ...early.map(
      ({ patroni: { name, version, scope } }) =>
        `Patroni ${version} on ${name} retains no WAL for an absent member: one that is down for long needs ${origin === 'created' ? 'replace NODE --rebuild' : `"${formatPatronictl(origin, 'reinit', scope, 'MEMBER')}"`}.`,
    ),
    ...answersOf(seen).flatMap(({ patroni: { name }, database: { failedBackup = null } }) =>
      failedBackup === null
        ? []
        : [
            `The last base backup failed; see journalctl -u postgres-backups on ${name}: ${failedBackup.trim()}`,
          ],
    ),
    ...waitingSettings(seen, origin),
    ...oldIndexes(seen, leader, origin),
  ];
}

/** Warns of settings that need a restart. Without one, WAL archiving can look enabled although it is not. */
function waitingSettings(seen: ClusterObservation, origin: ClusterOrigin): readonly string[] {
  const waiting = answersOf(seen).flatMap(({ patroni: { name, scope, pendingRestart = null } }) =>
    pendingRestart === null ? [] : [{ name, scope, pendingRestart }],
  );
  const [first] = waiting;
  if (first === undefined) return [];
  const settings = [...new Set(waiting.flatMap(({ pendingRestart }) => pendingRestart))].join(', ');
  const members = waiting.map(({ name }) => name).join(', ');
  const need = `PostgreSQL on ${members} needs a restart for the new value of ${settings || 'a setting'}.`;
  const falling = answersOf(seen).flatMap(({ patroni }) => Object.entries(patroni.fallingLimits ?? {}));
  if (falling.length > 0) return [`${need} ${adviseOnFallingLimits(new Map(falling), origin)}`];
  const restart = formatPatronictl(origin, 'restart', first.scope, '--pending', '--force');
  const intro =
    origin === 'created'
      ? 'If clusterSettings has the value, apply restarts the members. Otherwise run'
      : 'Run';
  return [
    `${need} ${intro} "${restart}" on ${first.name}, which interrupts writes while the primary restarts.`,
  ];
}

/** Patroni starts restored data with the limits of its source. A restart with lower ones fails if the data uses them, and causes a failover. */
function adviseOnFallingLimits(current: ReadonlyMap<string, number>, origin: ClusterOrigin): string {
  const values = [...current].map(([name, value]) => `${name}: ${String(value)}`).join(', ');
  const keep =
    origin === 'created'
      ? `Do not restart by hand. To keep the current limits, set clusterSettings: { ${values} }, and run apply. For lower ones, apply checks the data and restarts the members in a safe order.`
      : `Either set ${values} in Patroni's configuration, or check the data and restart the primary first.`;
  return `The restart would lower a limit that the data may need, as after a restore from a cluster with a higher one. ${keep}`;
}

/**
 * Advises rebuilding indexes after a locale change, but only once every member has the new locale versions. An index rebuilt earlier would
 * still use the old sort order.
 */
function oldIndexes(
  seen: ClusterObservation,
  leader: MemberFacts | null,
  origin: ClusterOrigin,
): readonly string[] {
  const answers = answersOf(seen);
  if (
    answers.length < seen.members.length ||
    !answers.every(({ database }) => database.collations.length > 0)
  )
    return [];
  const names = new Set(answers.flatMap(({ database }) => database.collations.map((one) => one.database)));
  const old = `The indexes of ${[...names].join(', ')} were sorted by the locales of an earlier image.`;
  // CREATE DATABASE checks only its template's collation version, not those of the collations in it.
  const blocksCreateDatabase = answers.some(({ database }) =>
    database.collations.some((one) => one.database === 'template1' && one.ofDatabase !== false),
  );
  return [
    leader?.database.rebuildsIndexes === true
      ? `${old} ${leader.patroni.name} rebuilds them by itself, from five minutes after the upgrade; journalctl -u postgres-indexes there says what it waits for.${blocksCreateDatabase ? ' Until then no database can be created.' : ''}`
      : `${old} Rebuild them in each of these databases, with "${formatPsql(origin, '-d', 'NAME')}" on the primary: ${byHand}.${blocksCreateDatabase ? ' Begin with template1: until then no database can be created.' : ''}`,
  ];
}

/**
 * The manual procedure for rebuilding indexes. REINDEX CONCURRENTLY skips exclusion constraints with a warning, and each collation has its
 * own version. https://www.postgresql.org/docs/current/sql-altercollation.html
 */
const byHand = `reindex database concurrently NAME; then reindex index INDEX; for each that it skips; then alter database NAME refresh collation version; and select format('alter collation %s refresh version', oid::regcollation) from pg_collation where collversion <> pg_collation_actual_version(oid) and collencoding in (-1, pg_char_to_encoding(getdatabaseencoding())) \\gexec`;

function isOlder(version: string, than: string): boolean {
  const [one, other] = [readVersion(version), readVersion(than)];
  return one !== null && other !== null && compareVersions(one, other) < 0;
}

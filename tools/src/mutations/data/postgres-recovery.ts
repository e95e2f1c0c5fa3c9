import type { DataInvariant } from '../mutation.js';
import { target } from './target.js';

const [image, imageTests, probe] = [
  'images/postgres/cluster',
  'images/postgres/src',
  'packages/postgres-probe/src',
];
const standby = target(`${image}/archive/archive-standby.sh`, `${imageTests}/archive-standby`);
const main = target(`${image}/archive/archive`, `${imageTests}/archive-standby`);
const schedule = target(`${image}/archive/archive-schedule.sh`, `${imageTests}/archive`);
const listing = target(`${image}/archive/archive_listing.py`, `${imageTests}/archive-wal`);
const retention = target(`${image}/recovery/retain-wal`, `${imageTests}/retain-wal`);
const rewind = target(`${image}/recovery/rewind`, `${imageTests}/rewind`);
const start = target(`${image}/recovery/run-postgres`, `${imageTests}/run-postgres`);
const sources = target(`${image}/sources.ts`, `${imageTests}/cluster`);
const warmer = target(`${probe}/warming/cache-warmer.ts`, `${probe}/warming/cache-warmer`);
const driver = target(`${probe}/driver/driver.ts`, `${probe}/warming/cache-warmer`);
const cache = target(`${probe}/client/buffer-cache.ts`, `${probe}/client/buffer-cache`);
const judge = target(`${probe}/health/judge-member.ts`, `${probe}/driver/missing-wal`);
const observer = target(`${probe}/driver/observe.ts`, `${probe}/driver/missing-wal`);
const engine = target(
  'packages/rolling-upgrade/src/perform/act.ts',
  'packages/rolling-upgrade/src/perform/act',
);

/** Invariants of PostgreSQL's failovers, switchovers and returning members. */
export const postgresRecoveryInvariants: readonly DataInvariant[] = [
  {
    id: 'postgres-catch-up',
    rules: [
      standby('the timeline is compared', '[ "${1%????????????????}" = "$expected" ]', 'true', 'own history'),
      standby('a promotion has the new segment', '"$number" -lt', '"$number" -le', 'own history'),
      standby('the stanza is compared', '[ "$stanza" = "$(read_stanza "$PWD")" ]', 'true', 'another history'),
      standby('a promotion does not wait', '[ ! -e promote ] &&', '', 'a rewind'),
      retention('a checkpoint has room', "- facts['settings']['max_wal_size'] / 2", '', '85 %'),
      retention('the volume keeps a reserve', "- free_share * facts['size']", '', '85 %'),
      rewind('diverged WAL stays deleted', 'size) <= divergence', 'size)', 'is put back'),
      rewind('the diverged segment goes', 'if divergence not in forks:', 'if True:', 'is put back'),
      start('streamed WAL stays', '! has_page "$new"', 'true "$new"', 'the file stays'),
      start('the only copy stays', 'has_page "$old"', 'true "$old"', 'the file stays'),
      retention('other slots stay', 'name in names and', '', 'is advanced'),
    ],
    callSites: [
      standby('the history is checked', 'is_in_history "$1" "$current" || return 1', 'cat', 'own history'),
      main('no status stops the standby', '(fetch_wal "$@") || exit 1', 'fetch_wal "$@"', 'never stops'),
      retention('the limit bounds the setting', 'min(limit, max(', 'max(limit, max(', '85 %'),
      retention('a roomy volume stays so', 'compute_limit(facts, ROOMY_SHARE)', 'limit', 'stays roomy'),
      retention('a full member lowers it', "if lowered < record['raised']", 'if False', 'lowers'),
      rewind('a failed rewind gets no WAL', 'result.returncode == 0 and ', '', 'a failed rewind'),
      start('a running standby keeps its file', 'is_running "$2" ||', '', 'the file stays'),
      retention('slots are limited', 'in list_oversized_slots(facts, others)', 'in []', 'is advanced'),
    ],
  },
  {
    id: 'postgres-stale-standby',
    rules: [
      judge(
        'an archive may have the WAL',
        '|| leader.database.archivesWal !== false',
        '',
        'archives its WAL',
      ),
      judge('a standby may restore', 'database.restoresWal !== true && ', '', 'unless it restores'),
      judge('a listed member runs', 'some(({ name }) => name === member)', 'some(() => false)', 'cloning'),
      retention(
        'an archive strands no member',
        "if facts['is_primary'] and not facts['has_archive']",
        "if facts['is_primary']",
        'no member is stranded',
      ),
      retention(
        'a new timeline voids the record',
        "needed_before.get(name, '')[:8] == current[:8]",
        'name in needed_before',
        'no member is stranded',
      ),
      standby('an error is no absence', '[ $? = 1 ]', 'true', 'the log says'),
    ],
    callSites: [
      observer(
        'the evidence is checked',
        'isStranded(node, leader) ?',
        'leader !== null ?',
        'nothing is concluded',
      ),
      retention('the report is written', '    update_report(facts, others)\n', '', 'stranded only once'),
    ],
  },
  {
    id: 'postgres-handover',
    rules: [
      listing('every segment is needed', 'self.find_end(promotion) == promotion', 'True', 'is reached'),
      listing(
        'a summary is of a full directory',
        'len(uploads) == SEGMENTS_PER_LOG',
        'uploads',
        'summarized',
      ),
      warmer('warming has a limit', '&& now() < until', '', 'a minute at most'),
      cache('the schema is trusted', 'and ${isTrustedSchema}', '', 'warming'),
    ],
    callSites: [
      schedule('a gap starts a backup', '&& reaches_timeline "$backups" "$1"', '', 'backup that is due'),
      warmer('a stall skips warming', '|| !(await this.#canCommit(primary, limits))', '', 'cannot commit'),
      driver('a repair skips warming', 'limits.isUrgent ? null :', '', 'a repair'),
      engine('a repair is urgent', '!isPlannedChange(plan)', 'false', 'as urgent'),
      sources('images have the newer Patroni', '? patroni : one', '? one : one', 'has Patroni'),
    ],
  },
];

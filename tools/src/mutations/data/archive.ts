import type { DataInvariant, Mutation } from '../mutation.js';

/** Returns a builder of mutations in one file, which one test file kills. */
function target(
  file: string,
  tests: string,
): (rule: string, find: string, put: string, test: string) => Mutation {
  return (rule, find, put, test) => ({ rule, file, find, put, test: [`${tests}.test.ts`, test] });
}

const [scripts, scriptTests] = ['images/postgres/cluster/archive/archive', 'images/postgres/src/archive'];
const [backup, probe] = ['packages/operator/src/backup', 'packages/postgres-probe/src'];
const [cluster, engine] = ['packages/operator/src/commands/status', 'packages/rolling-upgrade/src/plan'];
const schedule = target(`${scripts}-schedule.sh`, scriptTests);
const replay = target(`${scripts}-recovery.sh`, scriptTests);
const wal = target(`${scripts}-wal`, `${scriptTests}-wal`);
const listing = target(`${scripts}_listing.py`, `${scriptTests}-wal`);
const main = target(scripts, `${scriptTests}-node`);
const leftovers = target(`${scripts}-leftovers.sh`, `${scriptTests}-node`);
const loop = target(`${scripts}-schedule.sh`, `${scriptTests}-node`);
const recovery = target(`${scripts}-recovery.sh`, `${scriptTests}-node`);
const configure = target(`${scripts}-configure.sh`, `${scriptTests}-node`);
const role = target('infra/cluster-stack/src/instance-role.ts', 'infra/cluster-stack/src/stack-extras');
const check = target(`${probe}/service/recovered-copy.ts`, `${probe}/service/backup-scripts`);
const load = target(`${probe}/service/backup.ts`, `${probe}/service/backup-scripts`);
const unsafe = target(`${probe}/driver/unsafe.ts`, `${probe}/driver/unsafe`);
const repair = target(`${engine}/unsafe-for.ts`, `${engine}/unsafe-for`);
const stages = target(`${backup}/archive-data.ts`, `${backup}/point-in-time`);
const copy = target(`${backup}/archive-data.ts`, `${backup}/source-archive`);
const abandon = target(`${backup}/abandon-restore.ts`, `${backup}/source-archive`);
const create = target('packages/operator/src/commands/restore/run.ts', `${backup}/source-archive`);
const grant = target('packages/aws/src/backup/archive-grant.ts', `${backup}/source-archive`);
const volumeLoad = target(`${backup}/restore-data.ts`, `${backup}/restore-data`);
const finish = target(`${backup}/restore-stages.ts`, `${backup}/source-archive`);
const start = target(`${backup}/restore-stages.ts`, `${backup}/restore-data`);
const state = target(`${probe}/service/restored-members.ts`, `${probe}/service/restored-members`);
const rehearsal = target(
  'packages/rehearsal/src/scenario/commands.ts',
  'packages/rehearsal/src/own/data-copy',
);
const journals = target(
  'packages/rehearsal/src/rehearse/rehearse.ts',
  'packages/rehearsal/src/rehearse/on-a-copy',
);
const judge = target(`${cluster}/judge-archive.ts`, `${cluster}/archive-status`);

/** Invariants of point-in-time recovery. */
export const archiveInvariants: readonly DataInvariant[] = [
  {
    id: 'whole-archive',
    rules: [
      schedule('a needed history stays', '.at < $needed', '.at < $start', 'retention'),
      schedule('an error is no empty archive', '.status.code == 99', 'false', 'unreadable'),
      wal('an early end needs consent', 'not is_reached and last.at != wanted', 'False', 'ends early'),
      wal('a quiet period is searched', 'last is not None or first == lineage.first', 'True', 'quiet period'),
      listing('a damaged segment is an error', 'done.returncode != 0', 'False', 'cannot be read'),
      listing('a promotion has the new segment', 'number < end //', 'number <= end //', 'discarded'),
      leftovers('a segment stays until uploaded', '$((failures + 1)); break;', '1;', 'hands over'),
      leftovers('copies leave room', 'has_room "$leftovers" 0 20', 'true', 'without room'),
      check('a half dropped database fails', '[ "$is_dropped" = t ]', 'false', 'half dropped'),
      load('root accepts only a version', "grep -ax '[1-9][0-9]'", 'grep .', 'selects the folder'),
      load('root reads no link', '[ "$(realpath "$file")" = "$file" ]', 'true', 'root refuses'),
      repair('a failing archive spares repairs', "intent !== 'heal' ||", 'true ||', 'lets another'),
      repair('the primary stays protected', 'blocksRepairOf.includes(node)', 'false', 'still blocks'),
      role('nodes reach no state', '${bucket}/${folder}/*', '${bucket}/*', 'own archive'),
      grant('a copy only reads', "['s3:GetObject']", "['s3:*']", 'only read'),
      grant('a grant expires', 'Condition: limits', 'Condition: {}', 'only read'),
      judge('a lag is a problem', 'lagMs <= maxLagMs', 'true', 'is reported'),
    ],
    callSites: [
      stages('the recovery comes first', 'await this.#recover(await this.#chooseSeed());', '', 'not reach'),
      stages('the check comes first', 'await this.#check(member);', '', 'fails its check'),
      replay('the commit is the target', '-c "$target"', '-c "recovery_target_time=$2"', 'last wanted'),
      main("Patroni's segments are kept", '/*) keep_segment "$1" ;;', '', 'hands over'),
      leftovers('a standby keeps its segments', 'if is_standby;', 'if false;', 'no rewind'),
      loop('standbys test the archive', ' test_access "$0"', '\n"$0"', 'cannot write'),
      unsafe('a denied standby halts', '.flatMap(reportDeniedArchive)', '.flatMap(() => [])', 'cannot write'),
      recovery(
        'postgres reads its errors',
        'as_postgres "$0" describe failed',
        '"$0" describe failed',
        'no link',
      ),
      recovery('the input is deleted', `trap 'rm -f "$input"' EXIT`, '', 'key reaches'),
      configure('postgres reads its configuration', 'as_postgres jq', 'jq', 'turned on'),
      check('postgres changes its data', '${asPostgresInPlace} sh', 'sh', 'only by postgres'),
      copy('an end revokes the grant', 'await this.#source?.close();', ';', 'renews its permission'),
      copy('an older image is refused', 'await this.#requireCopySupport();', '', 'older image'),
      create('an older image creates no copy', 'requireCopySupport(cluster, request);', '', 'not created'),
      abandon('abandoning revokes the grant', 'isPointInTime(id) &&', 'false &&', 'abandoning'),
    ],
  },
  {
    id: 'passive-copy',
    rules: [
      journals(
        'no journal of a copy is saved',
        '|| parts.service.copy !== undefined',
        '',
        'no snapshot stays',
      ),
      load('a copy runs no jobs', 'isCopy ? build', 'false ? build', 'disables subscriptions'),
      load('a restore in place keeps its jobs', 'isCopy ? build', 'true ? build', 'disables subscriptions'),
      load('a repeated load keeps its record', 'grep -qsx ${restore}', 'false', 'keeps its record'),
      state(
        "the source's members are removed",
        '[...foreignLocks, ...foreignKeys]',
        'foreignLocks',
        'from a copy',
      ),
      state(
        "the source's lock is removed",
        '[...foreignLocks, ...foreignKeys]',
        'foreignKeys',
        'from a copy',
      ),
      state('own members stay', '!== node?.serviceAddress', "!== ''", 'deposes no leader'),
    ],
    callSites: [
      volumeLoad('a backup is loaded as a copy', 'hasArchive, isCopy,', 'hasArchive,', 'another environment'),
      copy(
        'a point in time is loaded as a copy',
        'isCopy: this.#source !== null',
        'isCopy: false',
        'loads a copy',
      ),
      start(
        'foreign members are removed first',
        'await this.#removeForeignMembers();',
        '',
        'before any member starts',
      ),
      rehearsal('a rehearsal restores a copy', '{ from: environment }', '{}', 'restored as a copy'),
      finish('a copy says what is disabled', 'await this.#sayDisabled();', '', 'loads a copy'),
    ],
  },
];

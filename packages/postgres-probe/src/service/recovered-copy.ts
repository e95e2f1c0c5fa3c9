import { quoteForShell } from '@moult/member-probe/internal';
import { asPostgresInPlace } from '../client/as-postgres.js';

/** Settings for single-user mode, which has no clients and starts no subscription worker or scheduled job. */
export const singleUserSettings: string = [
  'exit_on_error=on',
  'shared_buffers=128MB',
  'huge_pages=off',
  'hot_standby=off',
  'restore_command=false',
  'synchronous_commit=local',
  'default_transaction_read_only=off',
  'search_path=pg_catalog',
  'statement_timeout=0',
  'log_statement=none',
  'log_min_error_statement=panic',
  'log_min_duration_statement=-1',
]
  .map((one) => `-c ${one}`)
  .join(' ');

/** Shell code that runs a script as postgres. `words` are shell words, which become its arguments. Pure. */
export function runAsPostgres(script: string, ...words: readonly string[]): string {
  return `${asPostgresInPlace} sh -euc ${quoteForShell(script)} sh ${words.join(' ')}`;
}

/** Single-user mode ends a statement at a line break. */
const toLine = (sql: string): string => quoteForShell(sql.replaceAll(/\s+/g, ' '));

/** Names are in Base64, because they may contain any character. DROP DATABASE first sets the connection limit to -2. */
const listDatabases = `copy (select datconnlimit = -2, translate(encode(convert_to(datname, getdatabaseencoding()), 'base64'), chr(10), '')
  from pg_database) to program 'cat >../databases'`;

/** A database may lack PL/pgSQL. */
const checkFiles = `begin; create extension if not exists plpgsql; do $$ declare lost text; begin
  select oid::regclass into lost from pg_class where relpersistence = 'p' and pg_relation_filepath(oid) is not null
    and (pg_stat_file(pg_relation_filepath(oid), true)).size is null limit 1;
  if found then raise 'the file of % is missing', lost; end if;
end $$; rollback`;

/**
 * Shell code that runs SQL in every database, through the caller's function `run_in DATABASE`. It runs in the parent of the data directory,
 * and leaves the file `databases` there. It skips the databases that are half dropped, and lists them in `$dropped`. Pure.
 */
export function buildDatabaseLoop(sql: string): string {
  return `run_in postgres <<EOF
$(printf %s ${toLine(listDatabases)})
EOF
dropped=
while read -r is_dropped encoded; do
  name=$(printf %s "$encoded" | base64 -d; echo .)
  name=\${name%.}
  if [ "$is_dropped" = t ]; then dropped="$dropped, $name"; continue; fi
  run_in "$name" <<EOF
$(printf %s ${toLine(sql)})
EOF
done <databases`;
}

/**
 * The script that opens every database of a recovered copy, and prints `done` or `failed` with a description. Safety rule: a database that
 * is half dropped fails the restore. If its drop had begun before the last commit, restoring to exactly that commit accepts the loss. Older
 * images do not record that commit, and also replay the beginning of a later drop.
 */
export function buildCheckScript(folder: string, time: string, major: string): string {
  const script = `cd "$1"
# A restore that an earlier Moult began may have loaded the data without a check.
[ -d data ] || { echo 'done it is already loaded'; exit 0; }
fail() { printf 'failed %s' "$1" | tr -c '[:print:]' ' ' | head -c 600; exit 0; }
run_in() {
  /usr/lib/postgresql/${major}/bin/postgres --single -D "$PWD/data" ${singleUserSettings} -c archive_mode=off -- "$1" >/dev/null 2>check.log ||
    fail "the database $1 is unusable: $(grep -E 'ERROR|FATAL|PANIC' check.log | tail -n 1)"
}
${buildDatabaseLoop(checkFiles)}
[ -n "$dropped" ] || { echo 'done every database is intact'; exit 0; }
dropped="DROP DATABASE had begun for \${dropped#, }"
[ -e last-commit ] || fail "$dropped. Choose a time that a later commit separates from the drop, or update the image with build --refresh."
last=$(cat last-commit)
[ -n "$last" ] || fail "$dropped: choose another time"
[ "$(date -d "$last" +%s%N)" = "$(date -d "$2" +%s%N)" ] ||
  fail "$dropped. Choose an earlier time, or accept the loss by restoring to the last commit: --to $last"
printf 'done %s; every other database is intact' "$dropped" | tr -c '[:print:]' ' '`;
  return runAsPostgres(script, folder, quoteForShell(time));
}

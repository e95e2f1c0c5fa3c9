# Sourced by archive: lets a standby fetch the WAL that the primary has already removed.
#
# PostgreSQL runs restore_command whenever its stream ends, and a promotion waits for it. So a failover must not depend on S3, and the
# standby first asks the primary whether the archive is needed at all.

# While this file is new, fetch_wal fails at once. PostgreSQL calls it for each timeline, twice a second.
pause_file=$run/work/fetch-paused
pause_seconds=5

pause_fetching() {
  touch "$pause_file"
  return 1
}

number_segment() { echo $((0x$(printf %s "$1" | cut -c 9-16) * 256 + 0x$(printf %s "$1" | cut -c 17-24))); } # name

# Prints the primary's stanza, its current segment and whether it has the named one. Its timeline's history follows.
ask_primary() { # name
  host=$(sed -n 's/^primary_conninfo = .*\bhost=\([0-9.]*\).*/\1/p' postgresql.conf)
  [ -n "$host" ] || return 1
  login=$(jq -r '.postgresql.authentication.superuser | .sslrootcert, .password' /run/postgres/patroni.json)
  PGSSLROOTCERT=$(printf '%s\n' "$login" | sed -n 1p) PGPASSWORD=$(printf '%s\n' "$login" | sed -n 2p) \
    timeout --foreground 2 /usr/bin/psql -XAtqw -F ' ' "host=$host user=postgres dbname=postgres sslmode=verify-ca" -c "select
      system_identifier || '-' || trim(chr(10) from coalesce(pg_read_file('moult-history', 0, 200, true), 'first')),
      segment,
      (pg_stat_file('pg_wal/$1', true)).size is not null,
      chr(10) || coalesce(pg_read_file('pg_wal/' || left(segment, 8) || '.history', 0, 10000000, true), '')
      from pg_control_system(), pg_walfile_name(pg_current_wal_lsn()) as segment" 2>/dev/null
}

# Safety rule: the archive also has abandoned timelines, and what a former primary wrote after a failover. A standby that replayed them could
# no longer follow the primary. The segment of a promotion is the new timeline's.
is_in_history() { # name, the primary's current segment; its history on standard input
  number=$(number_segment "$1")
  expected=${2%????????????????}
  while read -r timeline end _; do
    if [ -n "$end" ] && [ "$number" -lt $((0x${end%/*} * 256 + 0x${end#*/} / 16777216)) ]; then
      expected=$(printf %08X "$timeline")
      break
    fi
  done
  [ "${1%????????????????}" = "$expected" ]
}

# Runs in the data directory. It fetches no history file, so a standby learns of timelines only from the primary. It fetches nothing for
# pg_rewind, which passes an absolute path.
fetch_wal() { # name, path
  printf '%s %s' "$1" "$2" | grep -qx '[0-9A-F]\{24\} pg_wal/[A-Z]*' || return 1
  [ ! -e promote ] && [ -z "$(find "$pause_file" -newermt "$pause_seconds seconds ago" 2>/dev/null)" ] || return 1
  answer=$(ask_primary "$1") || pause_fetching || return 1
  read -r stanza current is_kept <<EOF
$answer
EOF
  # Safety rule: the names of segments repeat after a restore or a major upgrade, so both members must have the same history of the data.
  [ "$stanza" = "$(read_stanza "$PWD")" ] || pause_fetching || return 1
  printf '%s\n' "$answer" | sed 1d | is_in_history "$1" "$current" || return 1
  [ "$is_kept" = f ] && [ "$(number_segment "$1")" -lt "$(number_segment "$current")" ] || pause_fetching || return 1
  timeout --foreground 10 "$lib/pgbackrest" --stanza="$stanza" --pg1-path="$PWD" --no-archive-async archive-get "$1" "$2" && return 0
  # Moult's diagnosis reads these lines. pgBackRest exits with 1 only if it has read the archive, and the file is not there.
  if [ $? = 1 ]; then echo "archive: the archive lacks $1" >&2; else echo "archive: cannot fetch $1" >&2; fi
  pause_fetching
}

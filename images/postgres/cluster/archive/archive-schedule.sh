# Sourced by archive: base backups and retention.

# Which directories of the archive are complete. Every member keeps it current, so that a new primary need not list all WAL.
summary=$data/archive-summary.json

query() { PGOPTIONS='-c synchronous_commit=local' /usr/bin/psql -XAtq -h /run/postgres -U postgres -d postgres -c "$1"; }

# Fails on a standby.
read_timeline() { query 'select left(pg_walfile_name(pg_current_wal_lsn()), 8) where not pg_is_in_recovery()' 2>/dev/null | grep .; }

is_standby() { [ "$(query 'select pg_is_in_recovery()' 2>/dev/null)" = t ]; }

# A base backup waits for a checkpoint and then idles in its session, either of which can outlast the cluster's timeouts.
run_on_primary() (
  export PGOPTIONS='-c statement_timeout=0 -c idle_session_timeout=0'
  run_in_stanza "$data/$(major_here)" --pg1-socket-path=/run/postgres "$@"
)

# The base backups of all histories as JSON, oldest first. pgBackRest truncates times to seconds, so `at` is rounded up.
# Safety rule: an unreadable archive is not an empty one, although `info` succeeds and only reports the status 99.
list_backups() {
  listed=$(backrest --output=json info) || return 1
  printf '%s' "$listed" | jq -c '[.[] | if .status.code == 99 then "the archive is unreadable: \(.repo[0].status.message)\n" | halt_error else . end
    | . as $stanza | .backup[] | {
      stanza: $stanza.name, major: $stanza.db[0].version, "label": .label, type, at: (.timestamp.stop + 1), timeline: .archive.stop[:8], bytes: .info.size,
      first: .archive.start, last: .archive.stop, lsn: .lsn.stop
    }] | sort_by(.at)'
}

# Prints `full` or `diff`, or the time at which the next backup is due. `timeline` is the one on which the newest backup must have ended.
plan_backup() { # stanza, timeline, now, hours; the backups on standard input
  jq -r --arg stanza "$1" --arg timeline "$2" --argjson now "$3" --argjson hours "$4" '
    ((last.at // 0) + $hours * 3600) as $due
    | if last.stanza == $stanza and last.timeline == $timeline and $now < $due then $due
      elif any(.stanza == $stanza and .type == "full" and .at > $now - 7 * 86400) then "diff"
      else "full" end'
}

# Whether the newest backup can recover a new timeline. The former primary gets half a minute to upload its last segments.
reaches_timeline() { # backups, timeline
  for _ in 1 2 3 4 5 6; do
    printf '%s' "$1" | "$lib/archive-wal" reaches "$summary" "$2" && return
    sleep 5
  done
  return 1
}

# Safety rule: a history is deleted only if a backup of a later one is older than the retention, so that no time within it is lost.
list_expired() { # current stanza, start of the retention; the backups on standard input
  jq -r --arg stanza "$1" --argjson start "$2" '(map(.at | select(. <= $start)) | max // 0) as $needed
    | group_by(.stanza)[] | max_by(.at) | select(.stanza != $stanza and .at < $needed) | .stanza'
}

# Prints the time at which to call it again.
back_up_if_due() { # timeline
  . "$run/settings"
  own=$(read_stanza "$data/$(major_here)")
  backups=$(list_backups)
  now=$(date +%s)
  plan=$(printf '%s' "$backups" | plan_backup "$own" "$1" "$now" "$hours")
  # After a change of timeline, a backup reads the whole database. A switchover needs none.
  # Safety rule: a primary that failed may not have archived its last WAL, and only a new backup lets a recovery pass that gap.
  due=$(printf '%s' "$backups" | plan_backup "$own" "$(printf '%s' "$backups" | jq -r last.timeline)" "$now" "$hours")
  if [ "$due" != "$plan" ] && reaches_timeline "$backups" "$1"; then plan=$due; fi
  case $plan in
  full | diff)
    run_on_primary --type="$plan" backup
    sleep 1
    commit_marker
    plan=$now
    ;;
  esac
  for expired in $(printf '%s' "$backups" | list_expired "$own" $((now - days * 86400))); do
    backrest --stanza="$expired" stop
    backrest --stanza="$expired" --pg1-path="$run/work" stanza-delete
  done
  echo "$plan"
}

# Standbys do not archive, so without this test a denied archive would show only after a switchover. An upgrade halts on the file `denied`.
test_access() {
  [ ! -e "$run/work/allowed" ] || return 0
  if echo | timeout 20 "$lib/pgbackrest" repo-put --raw access-test 2>"$run/work/access.log"; then
    : >"$run/work/allowed"
    rm -f "$run/work/denied"
  else
    { grep -m 1 ERROR "$run/work/access.log" || echo 'S3 does not respond'; } >"$run/work/denied"
  fi
}

summarize_archive() {
  backups=$(list_backups)
  printf '%s' "$backups" | "$lib/archive-wal" summarize "$summary"
}

# The summary and the uploads have their own loops, because a base backup can take hours. At 20 MB/s, ten minutes fill three directories.
run_schedule() {
  while :; do
    "$0" summarize || :
    sleep 600
  done &
  while :; do
    test_access
    "$0" upload || :
    sleep 5
  done &
  schedule_backups
}

# `moult status` shows the file `problem`. A failed backup is repeated after five minutes.
schedule_backups() {
  known=
  due=0
  while :; do
    if ! timeline=$(read_timeline); then
      known=
      rm -f "$run/work/problem"
    elif [ "$timeline" != "$known" ] || [ "$(date +%s)" -ge "$due" ]; then
      known=$timeline
      if due=$("$0" back-up "$timeline" 2>"$run/work/backup.log"); then
        rm -f "$run/work/problem"
      else
        due=$(($(date +%s) + 300))
        { grep -m 1 ERROR "$run/work/backup.log" || head -n 1 "$run/work/backup.log"; } >"$run/work/problem"
      fi
      cat "$run/work/backup.log"
    fi
    sleep 10
  done
}

# Only a later commit proves that the archive has everything up to a time, and an idle database has none.
commit_marker() { query 'select pg_current_xact_id()' >/dev/null; }

flush_wal() {
  if read_timeline >/dev/null; then
    commit_marker
    run_on_primary check
  fi
  upload_leftovers
}

# Sourced by convert-data: the successor is the standby whose data is converted in place, together with the primary's.
# Safety rule: the new version's first commit waits for the successor, so no acknowledged commit is ever on one volume only. The other
# standbys copy the data later, and keep their old files for a rollback.

successor_key() { printf '/service/%s/successor' "$(scope_of "$new")"; }
read_successor() { in_etcd get --print-value-only "$(successor_key)"; }
has_no_successor() { successor=$(read_successor) && [ -z "$successor" ]; }

# The key is deleted before each conversion, so links from an earlier attempt never count.
is_successor() { [ "$(read_successor)" = "$node" ]; }

# Runs a command as postgres on a standby, with this function's standard input. The database connection is the only channel between members.
run_on() { # address, command
  received=$data/received
  {
    echo "copy (select where false) to program 'rm -f $received';"
    base64 -w 1048576 | sed "s|.*|copy (select '&') to program 'base64 -d >>$received';|"
    echo "copy (select where false) to program '$2 <$received 2>$run/link.log; status=\$?; rm -f $received; exit \$status';"
  } | query_on "$1" -f - >/dev/null 2>&1 && return
  query_on "$1" -c "select rtrim(pg_read_file('$run/link.log'), chr(10))" >&2
  return 1
}

has_replayed() { [ "$(query_on "$1" -c "select pg_last_wal_replay_lsn() > '$2'")" = t ]; } # address, position

# Converts one standby's files with hard links. Its old data stays usable until the new version has a leader.
prepare_standby() { # name=address, location of the shutdown checkpoint
  # A query on the standby delays the replay by 30 s at most, unless max_standby_streaming_delay was raised.
  wait_for 40 "${1%%=*} has replayed every commit" has_replayed "${1#*=}" "$2" || return 1
  # On a standby, this writes all replayed changes to the data files.
  query_on "${1#*=}" -c checkpoint || return 1
  printf '%s' "${1%%=*}" | in_etcd put "$(successor_key)" >/dev/null || return 1
  as_postgres cat "$data/upgrade/files.tar.gz" | run_on "${1#*=}" "/usr/lib/moult/link-data unpack $old $2"
}

# Makes the first suitable standby the successor, and sets `successor_address`.
prepare_successor() { # location of the shutdown checkpoint
  as_postgres sh -euc '/usr/lib/moult/link-data pack "$1" "$2" >"$3"' sh "$old" "$new" "$data/upgrade/files.tar.gz"
  for standby in $standbys; do
    if prepare_standby "$standby" "$1"; then
      successor_address=${standby#*=}
      as_postgres rm "$data/upgrade/files.tar.gz"
      return
    fi
    say "${standby%%=*} cannot convert its files in place"
  done
  die "no standby can convert its files in place, so commits would wait for a copy of all data"
}

# Sends the successor the WAL that was written since the conversion. The primary may have removed it before the successor can stream it.
send_wal_to_successor() {
  as_postgres tar -c -I 'gzip -1' -C "$data/$new" pg_wal | run_on "$successor_address" "tar -xz -C $linked" ||
    die "the WAL of PostgreSQL $new cannot be sent to the successor"
}

# The conversion keeps the old version paused, and every way back ends that pause. Unreadable settings prove nothing.
is_conversion_undone() {
  settings=$(settings_of "$(scope_of "$old")") || return 1
  [ "$(printf '%s' "$settings" | jq -r '.pause // false')" = false ]
}

# Waits on the successor until the conversion ends, and switches to the linked data if it has succeeded. This needs no runner.
follow_conversion() {
  as_postgres rm -rf "$link_signal"
  new=$(read_major linked/PG_VERSION)
  [ -n "$new" ] || return 0
  until has_leader "$new" || is_conversion_undone; do sleep 0.2; done
  if has_leader "$new" && is_successor; then copy_data; else as_postgres rm -rf "$linked"; fi
}

# Before PostgreSQL starts, moves the linked data into place if this member has switched to its version.
# Safety rule: the new version changes files that the old data shares, so the old data loses its control file first.
install_linked_data() {
  version=$(read_major linked/PG_VERSION)
  [ "$version" = "$old" ] || return 0
  before=$(read_major before)
  as_postgres rm -f "$data/$before/global/pg_control"
  sync -f "$data"
  as_postgres mv -T "$linked" "$data/$old"
}

# Lets the successor start first. Safety rule: once another standby can confirm commits, the successor may not have them all.
wait_for_successor() {
  failover=$(read_failover_seconds "$new")
  wait_for $((2 * failover)) 'the standby with linked data has started' has_no_successor ||
    in_etcd del "$(successor_key)" >/dev/null
}

# Whether the successor confirms commits although Patroni would not promote it. Patroni lists a new synchronous standby some seconds late.
is_unlisted() {
  listed=$(in_etcd get --print-value-only "/service/$(scope_of "$new")/sync") || return 0
  settings=$(settings_of "$(scope_of "$new")") || return 0
  [ -n "$listed" ] && is_enabled synchronous_mode_strict "$settings" || return 1
  ! printf '%s' "$listed" | jq -e --arg node "$node" '[.leader, (.sync_standby // "" | split(",")[])] | index($node)' >/dev/null
}

# Succeeds once Patroni alone can handle the loss of the primary. Until then, it lets the successor take over from a lost primary.
# Safety rule: as the only standby under strict synchronous mode, the successor has every acknowledged commit.
end_succession() {
  successor=$(read_successor) || return 1
  [ "$successor" = "$node" ] || return 0
  if ! is_unlisted; then
    in_etcd del "$(successor_key)" >/dev/null
    return
  fi
  # Without the primary's timeline, this member has confirmed nothing, and its promotion would reuse that timeline's number.
  has_timeline_history "$new" || return 1
  key=/service/$(scope_of "$new")
  printf '%s\n' "create(\"$key/leader\") = \"0\"" "value(\"$key/successor\") = \"$node\"" '' "del $key/sync" '' '' | in_etcd txn >/dev/null
  return 1
}

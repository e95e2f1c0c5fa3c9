# Sourced by convert-data: how and when a member abandons the data of one major version for that of another.
# Safety rule: two versions never accept writes at the same time. Patroni exits if its data has another system identifier than etcd records,
# so abandoned data never leads again. https://github.com/patroni/patroni/blob/v4.0.7/patroni/ha.py
given_up=0000000000
# The identifier of a version that is taken up again, until a member with its data notes the real one. Without any, Patroni would run initdb.
awaited=0000000001

# Before a version leads for the first time Patroni notes its system there.
system_of() { in_etcd get --print-value-only "/service/$(scope_of "$1")/initialize"; } # major

note_system() { tr -d '\n' | in_etcd put "/service/$(scope_of "$1")/initialize" >/dev/null; } # major; reads the identifier

# The control file of the converted data as the conversion has left it. PostgreSQL changes it when it starts, and again before it takes writes.
converted=$data/converted

never_started() { as_postgres cmp -s "$converted" "$data/$1/global/pg_control"; } # major

has_timeline_history() { [ -n "$(as_postgres find "$data/$1/pg_wal" -name '*.history' 2>/dev/null)" ]; } # major

may_have_written() { # major
  ! never_started "$1" || return 1
  # Patroni starts a member that has led as a standby first. Before it led, PostgreSQL wrote the history of its timelines.
  case $(control_of "$1" 'Database cluster state') in
  'in archive recovery' | 'shut down in recovery') has_timeline_history "$1" ;;
  esac
}

remove_other_versions() {
  for one in "$data"/[0-9]*; do
    [ "${one##*/}" = "$old" ] || as_postgres rm -rf "$one"
  done
}

# Discards data that PostgreSQL has changed through hard links, so that this member copies another member's.
copy_anew() { # major
  as_postgres rm -rf "${data:?}/$1"
  note copying "$1"
}

# Undoes an interrupted conversion before PostgreSQL starts. pg_upgrade has only renamed one file of the old data.
undo() {
  if [ -e "$data/converting" ]; then
    say "the conversion was not finished: PostgreSQL $old goes on as before"
    control=$data/$old/global/pg_control
    if [ -e "$control.old" ]; then
      as_postgres mv "$control.old" "$control"
    elif [ ! -e "$control" ]; then
      others=$(others_with "$old") || die "PostgreSQL $old runs on no other member, which this one could copy"
      say "this node copies the data of ${others##*/}"
      copy_anew "$old"
    fi
    remove_other_versions
  fi
  set_patroni "$(scope_of "$old")" pause=null
  as_postgres rm -f "$data/converting" "$converted"
}

# Switches this member to the data of another version, and abandons the data in use.
take_up() { # major
  if [ -e "$data/$1/global/pg_control.old" ] && never_started "$old"; then
    # `undo-cut-off` does the rest, before PostgreSQL starts.
    note converting "$1"
  else
    as_postgres rm -rf "${data:?}/$old" "$converted" "$data/copying"
    [ -e "$data/$1/global/pg_control" ] || copy_anew "$1"
  fi
  note_major "$1"
}

# Before PostgreSQL starts, follows the other members if they abandoned this version while this member was away.
settle() {
  other=$(read_major before)
  [ -n "$other" ] || return 0
  # If etcd is unreachable, Patroni waits for it and then checks the system identifier itself.
  noted=$(system_of "$old") || return 0
  if [ "$other" = "$old" ] || [ "$noted" != "$given_up" ]; then return 0; fi
  say "the others have gone on with PostgreSQL $other: the data of PostgreSQL $old is given up"
  take_up "$other"
}

note_given_up() { # major
  key=/service/$(scope_of "$1")
  noted=$(system_of "$1")
  unchanged="value(\"$key/initialize\") = \"$noted\""
  [ -n "$noted" ] || unchanged="create(\"$key/initialize\") = \"0\""
  printf '%s\n' "create(\"$key/leader\") = \"0\"" "$unchanged" '' "put $key/initialize $given_up" '' '' | in_etcd txn | grep -qx SUCCESS
}

nobody_runs() { # major
  members_of=$(in_etcd get --prefix --keys-only "/service/$(scope_of "$1")/members/") || return 1
  ! printf '%s\n' "$members_of" | grep -qv "^$\|/$node$"
}

# Abandons a version. A Patroni that runs it exits in its next loop, and its key in etcd then expires.
give_up() { # major
  failover=$(read_failover_seconds "$1")
  wait_for "$failover" "no member leads with PostgreSQL $1" note_given_up "$1" || die "a member leads with PostgreSQL $1"
  wait_for $((2 * failover)) "no member runs PostgreSQL $1" nobody_runs "$1" || die "PostgreSQL $1 still runs on another member: type the same again"
}

# Returns from a new version that accepts no writes to the previous one, of which every standby has all commits.
go_back_from() { # major
  before=$(read_major before)
  [ -n "$before" ] || die "$data/before does not name the previous version"
  never_started "$1" || others_with "$before" >/dev/null || die "no other member runs PostgreSQL $before any more"
  systemctl stop postgres.service
  give_up "$1"
  take_up "$before"
  # Where this member has its files, `undo-cut-off` says so when it starts.
  [ -e "$data/converting" ] || set_patroni "$(scope_of "$before")" pause=null
  start_postgres
}

refuse_while_led() { # major
  leader=$(leader_with "$1")
  [ -z "$leader" ] || die "$leader takes writes with PostgreSQL $1: a rollback goes back from it"
}

# The writes of a version without a leader are on the volumes of the members that ran it, whose machines may be away.
refuse_loss() { # major, the version whose writes are given up, or nothing
  refuse_while_led "$1"
  settings=$(settings_of "$(scope_of "$1")")
  # A leader that is paused and cut off goes on.
  [ "$(printf '%s' "${settings:-null}" | jq -r '.pause')" != true ] || die "PostgreSQL $1 may still take writes, because its Patroni is paused"
  noted=$(system_of "$1")
  case $noted in
  '' | "$given_up") ;;
  *)
    [ "$2" = "$1" ] || die "PostgreSQL $1 has taken writes, and only the volume of a node that is away may have them. The run gives that node" \
      "another machine: type resume if it has halted. To go on without those writes, type: sudo /usr/lib/moult/convert-data undo $1"
    ;;
  esac
}

# What this member is told to do may be at work, and would change the same files. It fails: the run that told it halts, and begins nothing anew.
end_orders() {
  for order in convert copy restore; do
    unit=moult-data-$order.service
    systemctl kill --signal=KILL "$unit" 2>/dev/null || :
    while [ "$(systemctl show -p ActiveState --value "$unit")" = activating ]; do sleep 0.1; done
    # One that has ended well, and whose run did not ask again.
    [ "$(systemctl show -p ActiveState --value "$unit")" != active ] || systemctl stop "$unit"
  done
}

is_converting() {
  converting=$(read_major converting) || exit 1
  [ "$converting" = "$old" ]
}

# Whether this member is switching from another version, to which it could return. `copy` removes the file `copying` when it is done, but
# after `copy_anew` the file stays until the next start.
is_changing_over() {
  copying=$(read_major copying) || exit 1
  before=$(read_major before) || exit 1
  [ "$copying" = "$old" ] && [ -n "$before" ] || return 1
  [ "$before" != "$old" ] && ! streams || return 1
  # In a rollback, only until the data of the newer version is forgotten.
  [ "$before" -lt "$old" ] || { ! is_whole "$old" && [ -e "$data/$before/global/pg_control" ]; }
}

undo_by_hand() { # the version whose writes are given up, or nothing
  if is_converting; then
    end_orders
    # It may have been through with its data by then.
    old=$(major_here)
    if is_converting; then
      # `undo-cut-off` does the rest, before PostgreSQL starts.
      start_anew
      return
    fi
  fi
  if [ -e "$converted" ]; then
    refuse_while_led "$old"
    [ "$1" = "$old" ] || ! may_have_written "$old" ||
      die "PostgreSQL $old may have taken writes. To go back without them, type: sudo /usr/lib/moult/convert-data undo $old"
    end_orders
    go_back_from "$old"
    return
  fi
  if is_changing_over; then
    new=$before
    refuse_loss "$old" "$1"
    end_orders
    systemctl stop postgres.service
    give_up "$old"
    restore_data
    set_patroni "$(scope_of "$new")" pause=null
    return
  fi
  ! is_successor || die "this member has no data of the previous version any more: type the same on a standby that still runs it"
  all_paused "$(scope_of "$old")" || die "PostgreSQL $old waits for no other version: there is nothing to undo"
  for programs in /usr/lib/postgresql/*/bin; do
    major=${programs%/bin}
    major=${major##*/}
    [ "$major" != "$old" ] || continue
    refuse_loss "$major" "$1"
    end_orders
    [ "$(major_here)" = "$old" ] || die "this member has just begun to copy PostgreSQL $major: type the same again"
    give_up "$major"
  done
  undo
}

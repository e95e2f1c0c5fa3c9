# Sourced by convert-data: how a member leaves the data of one version for that of another, and who may decide that. Two versions never take writes
# at a time: Patroni ends wherever the data is of another system than etcd names, so nobody leads with data that was given up, whenever it comes
# back. https://github.com/patroni/patroni/blob/v4.0.7/patroni/ha.py
given_up=0000000000

# Before a version leads for the first time Patroni notes its system there.
system_of() { in_etcd get --print-value-only "/service/$(scope_of "$1")/initialize"; } # major

# The control file of the converted data as the conversion has left it. PostgreSQL changes it when it starts, and again before it takes writes.
converted=$data/converted

never_started() { cmp -s "$converted" "$data/$1/global/pg_control"; } # major

may_have_written() { # major
  ! never_started "$1" || return 1
  # Patroni starts a member that has led as a standby first. Before it led, PostgreSQL wrote the history of its timelines.
  case $(control_of "$1" 'Database cluster state') in
  'in archive recovery' | 'shut down in recovery') [ -n "$(find "$data/$1/pg_wal" -name '*.history' 2>/dev/null)" ] ;;
  esac
}

# Data that PostgreSQL has changed through links is of no use any more: this member copies another one's.
copy_anew() { # major
  rm -rf "${data:?}/$1"
  note copying "$1"
}

# Before PostgreSQL starts: back from a conversion that was cut off. pg_upgrade has only renamed a file of the old data.
undo() {
  if [ -e "$data/converting" ]; then
    say "the conversion was not finished: PostgreSQL $old goes on as before"
    control=$data/$old/global/pg_control
    if [ -e "$control.old" ]; then
      mv "$control.old" "$control"
    elif [ ! -e "$control" ]; then
      others=$(others_with "$old") || die "PostgreSQL $old runs on no other member, which this one could copy"
      say "this node copies the data of ${others##*/}"
      copy_anew "$old"
    fi
    for one in "$data"/[0-9]*; do
      [ "${one##*/}" = "$old" ] || rm -rf "$one"
    done
  fi
  set_patroni "$(scope_of "$old")" pause=null
  rm -f "$data/converting" "$converted"
}

# This member goes on with the data of another version, and gives up its own.
take_up() { # major
  if [ -e "$data/$1/global/pg_control.old" ] && never_started "$old"; then
    # `undo-cut-off` does the rest, before PostgreSQL starts.
    note converting "$1"
  else
    rm -rf "${data:?}/$old" "$converted" "$data/copying"
    [ -e "$data/$1/global/pg_control" ] || copy_anew "$1"
  fi
  note_major "$1"
}

# Before PostgreSQL starts: whether the others have gone on without the version of this data while this member was away.
settle() {
  [ -s "$data/before" ] || return 0
  other=$(cat "$data/before")
  # Without etcd Patroni waits, and looks itself.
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

# From then on nobody takes writes with this version. Who runs it ends at the next look, and its name is gone from etcd after 20 s.
give_up() { # major
  wait_for 30 "no member leads with PostgreSQL $1" note_given_up "$1" || die "a member leads with PostgreSQL $1"
  wait_for 60 "no member runs PostgreSQL $1" nobody_runs "$1" || die "PostgreSQL $1 still runs on another member: type the same again"
}

# From the new version, which takes no writes, to the one before. Every standby has all that was written to that.
go_back_from() { # major
  before=$(cat "$data/before")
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

# What a version has written may be on one volume alone, whose machine is away.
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

is_converting() { [ "$(cat "$data/converting" 2>/dev/null)" = "$old" ]; }

# Whether this member is on its way from another version, to which it could go back. `copy` takes its note away when it is through; that of
# `copy_anew` stays until the next start, also when the copy has long been whole.
is_changing_over() {
  [ "$(cat "$data/copying" 2>/dev/null)" = "$old" ] && [ -s "$data/before" ] || return 1
  before=$(cat "$data/before")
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

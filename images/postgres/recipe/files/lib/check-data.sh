# Sourced by convert-data: checks whether this member's data can be converted, without stopping anything.

upgrade_by() { # options of pg_upgrade...
  # This option exists since PostgreSQL 17.
  [ "$new" -lt 17 ] || set -- --sync-method=syncfs "$@"
  as_postgres install -d -m 700 "$data/upgrade"
  output=$(as_postgres env -C "$data/upgrade" "$(programs_of "$new")/pg_upgrade" -b "$(programs_of "$old")" -B "$(programs_of "$new")" \
    -d "$data/$old" -D "$data/$new" -U postgres "$@" 2>&1) || {
    # The cause precedes the last line, which only reports the failure.
    printf '%s\n' "$output" | grep -v '^$\|^Failure, exiting\|^Performing\|^Checking .* ok$\|^---' | tail -n 12 >&2
    return 1
  }
}

# Checks that the new version starts with the cluster's settings: it reads them, loads their libraries, and exits. Patroni omits the settings
# that a version lacks. https://www.postgresql.org/docs/17/runtime-config-preset.html
try_settings() {
  programs=$(programs_of "$new")
  as_postgres "$programs/postgres" --describe-config | cut -f 1 | write_file "$run/known-settings"
  query "select name || ' = ' || chr(39) || replace(replace(setting, chr(92), repeat(chr(92), 2)), chr(39), repeat(chr(39), 2)) || chr(39)
    from pg_file_settings order by seqno" |
    as_postgres awk 'NR == FNR { known[tolower($1)]; next } tolower($1) in known || $1 ~ /[.]/' "$run/known-settings" - |
    write_file "$run/settings.conf"
  output=$(as_postgres "$programs/postgres" -D "$data/$new" -c config_file="$run/settings.conf" -C shared_memory_size 2>&1) ||
    die "PostgreSQL $new does not start with the settings of this cluster: $(printf '%s\n' "$output" | failure_in)"
}

# Prints the last fatal error of the log on standard input.
failure_in() { sed -n 's/^.*\(FATAL\|PANIC\): *//p' | tail -n 1; }

# Creates an empty cluster of the new version beside the data in use.
prepare() {
  as_postgres rm -rf "${data:?}/$new" "$data/upgrade"
  # Both clusters must agree on checksums, which initdb enables by default since PostgreSQL 18.
  checksums=
  [ "$new" -lt 18 ] || checksums=--no-data-checksums
  [ "$(query 'show data_checksums')" = off ] || checksums=--data-checksums
  segment=$(query "select setting::bigint / 1048576 from pg_settings where name = 'wal_segment_size'")
  # shellcheck disable=SC2086 # an option or nothing
  output=$(as_postgres "$(programs_of "$new")/initdb" -D "$data/$new" -U postgres -E UTF8 --locale en_US.UTF-8 --wal-segsize="$segment" $checksums 2>&1) || {
    printf '%s\n' "$output" >&2
    return 1
  }
  try_settings
  upgrade_by --check
}

# Refuses anything that the conversion would silently lose, or that would make it fail half-way.
refuse_obstacles() {
  # Safety rule: go-back.sh relies on a primary stopping when its leader lock expires. In failsafe mode it would go on.
  settings=$(settings_of "$(scope_of "$old")")
  edit="sudo -u postgres patronictl -c $run/patroni.json edit-config --force --quiet -s"
  ! is_enabled failsafe_mode "$settings" ||
    die "failsafe_mode could let two versions accept writes: turn it off until the upgrade is complete, with \"$edit failsafe_mode=false\""
  found=$(query "select string_agg(spcname, ', ') from pg_tablespace where spcname not in ('pg_default', 'pg_global')")
  [ -z "$found" ] || die "the tablespaces $found cannot be converted: move what is in them to pg_default, and drop them"
  # Safety rule: Patroni would create a declared slot again at the current position, and its consumer would silently miss changes.
  found=$(printf '%s' "$settings" | jq -r '.slots // {} | with_entries(select(.value | objects | .type == "logical" or (.database and .plugin))) | keys | join(", ")')
  [ -z "$found" ] || die "the logical replication slots $found would lose their position: remove each with \"$edit slots.NAME=null\"," \
    "drop them, and declare them again after the upgrade"
  found=$(query "select string_agg(slot_name, ', ') from pg_replication_slots where slot_type = 'logical'")
  [ -z "$found" ] || die "the logical replication slots $found would be lost: drop them, and create them again afterwards"
  # https://www.postgresql.org/docs/17/logical-replication-upgrade.html
  found=$(query "select string_agg(subname, ', ') from pg_subscription")
  [ -z "$found" ] || die "the logical subscriptions $found would stop, and lose their position: drop them, and create them again afterwards"
  found=$(query "select string_agg(name, ', ') from pg_file_settings where sourcefile like '%postgresql.auto.conf'")
  [ -z "$found" ] || die "the settings $found, made by ALTER SYSTEM, would be lost: reset each, and set it with \"$edit postgresql.parameters.NAME=VALUE\""
}

check_data() {
  [ "$old" != "$new" ] || exit 0
  for major in "$old" "$new"; do
    [ -x "$(programs_of "$major")/pg_upgrade" ] || die "this image does not have PostgreSQL $major"
  done
  # A rollback or an undo would mistake the files of an earlier major upgrade for those of this one.
  forget
  if leads; then
    refuse_obstacles
    prepare
    sorted=$(megabytes_sorted_by_icu)
    [ -z "$sorted" ] || tell "ICU sorts $sorted MB of indexes. They are checked during the conversion, and nobody can write meanwhile"
    return
  fi
  # Safety rule: only digits reach the arithmetic below.
  needed=$(as_postgres du -sm "$data/$old" | sed -n '1s/^\([0-9][0-9]*\).*/\1/p')
  [ -n "$needed" ] || die "the size of $data/$old cannot be measured"
  free=$(df -P --block-size=1M "$data" | awk 'NR == 2 { print $4 }')
  [ "$free" -gt $((needed + needed / 10 + 64)) ] ||
    die "the data volume of $node has $free MB left, and needs $needed MB more for the copy of the converted data: enlarge it"
}

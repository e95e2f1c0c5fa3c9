# Sourced by archive: recovers a point in time into a folder beside the live data, which stays untouched.

has_room() { # folder, bytes to add, percentage that must remain free
  df -PB1 "$1" | awk -v bytes="$2" -v percent="$3" 'NR == 2 { ok = $4 - bytes >= $2 * percent / 100 } END { exit !ok }'
}
no_room='the data volume has no room for a second copy: raise volume.sizeGiB, or restore into another environment'

# Prints `working`, `failed` or `done`, and a description. After `done`, a second line has Patroni's state for the recovered data.
# With a bucket and an environment, it reads that environment's archive, whose key is on standard input.
poll_recovery() { # folder, time, major version, [bucket, environment]
  unit=moult-recovery.service
  if [ ! -d "$1" ]; then
    systemctl stop "$unit" 2>/dev/null || :
    systemctl reset-failed "$unit" 2>/dev/null || :
    rm -rf "${1%/*}"
    install -d -m 711 "${1%/*}"
    install -d -m 700 -o postgres -g postgres "$1"
  fi
  if systemctl is-active -q "$unit"; then
    has_room "$1" 0 10 || { systemctl stop "$unit"; rm -rf "$1"; echo "failed $no_room"; return; }
    as_postgres "$0" describe working "$1"
  elif systemctl is-failed -q "$unit"; then
    as_postgres "$0" describe failed "$1"
    rm -rf "$1"
  else
    as_postgres "$0" describe done "$1" || start_recovery "$@"
  fi
}

# Runs as postgres, who owns the folder. The state `done` fails unless the recovery has finished.
describe_recovery() { # state, folder
  cd "$2"
  case $1 in
  working)
    wal=$(tail -n 50 postgres.log 2>/dev/null | sed -n 's/.*restored log file "\([0-9A-F]*\)".*/, WAL up to \1/p' | tail -n 1)
    echo "working $(du -sm . 2>/dev/null | cut -f 1) MiB$wal"
    ;;
  failed) echo "failed $(tail -c 600 errors | sed 's/^archive: //' | tr -c '[:print:]' ' ')" ;;
  done)
    [ -e done ] || return 1
    echo "done $(head -c 600 done | tr -cd '[:print:]')"
    base64 -w 0 patroni.db
    ;;
  esac
}

# Safety rule: the configuration has the archive's key, and exists only in the unit's runtime directory. systemd deletes that when the unit
# ends for any reason, so another environment's key does not outlive the recovery even if no operator returns.
start_recovery() { # folder, time, major version, [bucket, environment]
  input=$(mktemp /run/moult-recovery.XXXXXX)
  trap 'rm -f "$input"' EXIT
  trap 'exit 1' HUP INT PIPE TERM
  await_imds moult:cluster
  if [ $# -gt 3 ]; then
    key=$(cat)
    print_repository "$4" "$5" >"$input"
  else
    write_configuration
    [ -e "$run/pgbackrest.conf" ] || { echo 'failed its instance was launched without pointInTimeRecovery'; return; }
    cat "$run/pgbackrest.conf" >"$input"
  fi
  cluster=$(required cluster)
  # Safety rule: everything else is read-only, because a tablespace would be restored over the live one.
  systemd-run -q --unit="$unit" --uid=postgres --service-type=exec -p ProtectSystem=strict -p ReadWritePaths="$1" -p PrivateTmp=yes \
    -p BindsTo=moult-data.service -p After=moult-data.service -p NoNewPrivileges=yes -p StandardInput="file:$input" \
    -p RuntimeDirectory=moult-recovery -p RuntimeDirectoryMode=0700 "$0" replay "$1" "$2" "$3" "$cluster"
  echo 'working started'
}

# IAM takes some seconds to apply the permission for another environment's archive.
wait_for_access() {
  deadline=$(($(date +%s) + 60))
  until list_backups >/dev/null 2>&1 || [ "$(date +%s)" -ge "$deadline" ]; do sleep 3; done
}

# The last backup that ended before a time belongs to the history that the cluster had then.
choose_backup() { # seconds since the epoch; the backups on standard input
  jq -c --argjson time "$1" '(map(select(.at <= $time)) | last) as $chosen
    | if $chosen != null then $chosen
      elif length == 0 then "the archive has no base backup yet\n" | halt_error
      else "the earliest time in the archive is \(first.at | todate)\n" | halt_error end'
}

replay_archive() { # folder, time, major version, cluster; pgBackRest's configuration on standard input
  cd "$1"
  exec 2>errors
  cluster=$4
  rm -rf data spool scan etcd postgres.log
  export PGBACKREST_CONFIG="$RUNTIME_DIRECTORY/pgbackrest.conf" PGBACKREST_SPOOL_PATH="$1/spool" PGBACKREST_LOCK_PATH=/tmp
  cat >"$PGBACKREST_CONFIG"
  wait_for_access
  backups=$(list_backups)
  chosen=$(printf '%s' "$backups" | choose_backup "$(date -d "$2" +%s)")
  read -r stanza label major bytes <<EOF
$(printf '%s' "$chosen" | jq -r '"\(.stanza) \(.label) \(.major) \(.bytes)"')
EOF
  [ "$major" = "$3" ] || die "the cluster ran PostgreSQL $major then: restore into another environment whose definition has that version"
  has_room . "$bytes" 20 || die "$no_room"
  backrest --stanza="$stanza" --pg1-path="$1/data" --set="$label" --type=none --process-max=4 --log-level-stderr=error restore
  # Patroni leaves a standby's empty recovery targets in the file, and PostgreSQL accepts only one kind.
  sed -i '/^recovery_target/d' data/postgresql.conf
  raise_limits "$data/$major/postgresql.conf" data/postgresql.conf
  : >data/recovery.signal
  programs=/usr/lib/postgresql/$major/bin
  # Safety rule: the target is the last wanted commit, and not the time. With a time, PostgreSQL replays everything before the next commit,
  # and DROP DATABASE deletes its files before it commits.
  found=$(printf '%s' "$chosen" | "$lib/archive-wal" target "$2" "$programs/pg_waldump")
  read -r timeline target last <<EOF
$found
EOF
  replay_wal -c "restore_command=$0 get $stanza %f %p" -c "recovery_target_timeline=$timeline" -c "$target" || fail_with_log
  build_patroni_state
  echo "$last" >last-commit
  echo "from the base backup $label${last:+, with the last commit at $last}" >summary
  sync -f .
  mv summary done
}

# The WAL may need limits that were raised after the base backup.
raise_limits() { # current configuration, restored configuration
  for name in max_prepared_transactions max_replication_slots; do
    line=$(grep -hs "^$name = '" "$1" "$2" | sort -t "'" -k 2n | tail -n 1)
    echo "$line" >>"$2"
  done
}

# Runs PostgreSQL until it has recovered. It has no clients and no background workers, so subscriptions and scheduled jobs do not run twice.
replay_wal() { # options...
  for setting in listen_addresses= unix_socket_directories=/tmp ssl=off hot_standby=off archive_mode=off autovacuum=off \
    max_worker_processes=0 shared_buffers=128MB huge_pages=off wal_keep_size=0 recovery_target_action=promote \
    hba_file="$PWD/data/pg_hba.conf" ident_file="$PWD/data/pg_ident.conf" \
    logging_collector=off log_destination=stderr log_min_messages=warning lc_messages=C; do
    set -- "$@" -c "$setting"
  done
  "$programs/postgres" -D "$PWD/data" "$@" >>postgres.log 2>&1 &
  server=$!
  until grep -qs '^ready' data/postmaster.pid; do
    kill -0 "$server" 2>/dev/null || return 1
    # This also holds while no operator polls.
    has_room . 0 10 || { kill -QUIT "$server"; wait; rm -rf data; die "$no_room"; }
    sleep 0.5
  done
  kill -INT "$server"
  wait "$server" && [ ! -e data/recovery.signal ]
}

fail_with_log() { die "PostgreSQL cannot recover the archive: $(grep -E 'ERROR|FATAL|PANIC' postgres.log | tail -n 2)"; }

# An etcd snapshot with the cluster's current settings and the recovered data's identifier, which keeps empty members from creating a database.
build_patroni_state() {
  settings=$(cat "$data/$major/patroni.dynamic.json" 2>/dev/null || jq '.synchronous_mode_strict = true' data/patroni.dynamic.json)
  settings=$(printf '%s' "$settings" | jq -ce 'del(.pause)')
  url=http://127.0.0.1:23790
  etcd --data-dir etcd --listen-client-urls "$url" --advertise-client-urls "$url" --listen-peer-urls http://127.0.0.1:23800 2>etcd.log &
  server=$!
  key=/service/$(scope_of "$major")
  printf '%s' "$settings" | etcdctl --endpoints "$url" --command-timeout 60s put "$key/config"
  etcdctl --endpoints "$url" --command-timeout 60s put "$key/initialize" "${stanza%%-*}"
  etcdctl --endpoints "$url" snapshot save patroni.db 2>>etcd.log
  kill "$server"
}

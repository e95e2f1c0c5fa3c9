# Sourced after metadata.sh: whose data this member has, where an image may have two major versions.
data=/var/lib/moult/data/postgres

# The major version whose data is in use: the one that was noted, else that of the only data there is, else the newest one, for a new cluster.
major_here() {
  if [ -s "$data/major" ]; then
    cat "$data/major"
    return
  fi
  for version in "$data"/[0-9]*/PG_VERSION; do
    [ -s "$version" ] || continue
    cat "$version"
    return
  done
  for programs in /usr/lib/postgresql/*/bin; do
    programs=${programs%/bin}
    printf '%s\n' "${programs##*/}"
  done | sort -n | tail -n 1
}

# What must be known after a power failure, too.
note() { # name, text
  install -d -m 750 -o postgres -g postgres "$data"
  printf '%s\n' "$2" >"$data/$1.new"
  chown postgres:postgres "$data/$1.new"
  sync "$data/$1.new"
  mv "$data/$1.new" "$data/$1"
  sync -f "$data/$1"
}

note_major() { note major "$1"; } # major

# Under which name Patroni keeps the cluster in etcd. Data of another major version is another cluster to it.
scope_of() { # major
  case $1 in
  15) printf '%s' "$cluster" ;;
  *) printf '%s-%s' "$cluster" "$1" ;;
  esac
}

# Whether a copy of another member's data has all of it, also after a power failure. pg_basebackup names the list of its files last, when all of them
# are on the disk. pg_rewind removes that list, but only PostgreSQL leaves its options there, and it starts on nothing less.
is_whole() { # major
  [ -e "$data/$1/global/pg_control" ] && { [ -e "$data/$1/backup_manifest" ] || [ -e "$data/$1/postmaster.opts" ]; }
}

# Prints Moult's PostgreSQL parameters for this machine as JSON.
generate_parameters() { # socket folder, file with the certificate and its key
  # A quarter of the memory, as PostgreSQL's manual advises for a dedicated server.
  memory=$(awk '$1 == "MemTotal:" { print int($2 / 4096) }' /proc/meminfo)
  volume=$(df -P --block-size=1M /var/lib/moult/data | awk 'NR == 2 { print "[" $2 "," $4 "]" }')
  jq -n --arg run "$1" --arg own "$2" --argjson memory "$memory" --argjson volume "$volume" '
    def megabytes: "\(floor)MB";
    $volume as [$size, $free] | {
      unix_socket_directories: $run, shared_buffers: ($memory | megabytes),
      # WAL is bounded, because a full volume stops PostgreSQL and etcd. The limit of 16 GB bounds crash recovery.
      max_slot_wal_keep_size: ($size / 4 | megabytes),
      max_wal_size: ([([$size / 4, 1024] | min), ([$size / 10, $free / 4, 16384] | min)] | max | megabytes),
      # Without it, a busy primary cancels long queries on a standby, such as the index check.
      hot_standby_feedback: "on",
      ssl: "on", ssl_cert_file: $own, ssl_key_file: $own,
      # The image has no JIT compiler.
      jit: "off"
    }'
}

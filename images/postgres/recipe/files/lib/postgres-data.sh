# Sourced after metadata.sh, by root or by postgres: access to this member's data, of which an image may have two major versions.
#
# Safety rule: postgres owns this folder and /run/postgres. Root only tests whether their files exist, and uses as_postgres for all else.
data=/var/lib/moult/data/postgres
# A standby's data of the next major version, which shares files with the data in use, and the file that postgres-link.path waits for.
linked=$data/linked
link_signal=/run/postgres/data-linked

as_postgres() { /usr/lib/moult/run-as postgres "$@"; }

programs_of() { printf '/usr/lib/postgresql/%s/bin' "$1"; } # major

control_of() { # major, what
  as_postgres "$(programs_of "$1")/pg_controldata" "$data/$1" | sed -n "s/^$2: *//p"
}

# Replaces a file atomically by standard input.
write_file() { # path
  as_postgres sh -euc 'new=$(mktemp "$1.XXXXXX"); cat >"$new"; chmod 640 "$new"; sync "$new"; mv -T "$new" "$1"' sh "$1"
}

is_major() { case $1 in [1-9][0-9]) ;; *) return 1 ;; esac }

# Prints the major version in a file of the data folder, or nothing if the file is absent or empty.
# Safety rule: the result becomes part of paths, so any other content is an error. Callers assign it first, so that the error ends them.
read_major() { # name
  [ -e "$data/$1" ] || [ -L "$data/$1" ] || return 0
  if [ -f "$data/$1" ] && [ ! -L "$data/$1" ]; then
    content=$(as_postgres head -c 16 "$data/$1") || return 1
    if [ -z "$content" ] || is_major "$content"; then
      printf '%s' "$content"
      return
    fi
  fi
  die "$data/$1 must be a regular file that contains only a major version of PostgreSQL"
}

# Prints the major version in use: the recorded one, else that of the only data directory, else the image's newest, for a new cluster.
major_here() {
  for name in "$data/major" "$data"/[1-9][0-9]/PG_VERSION; do
    version=$(read_major "${name#"$data"/}") || return 1
    [ -z "$version" ] || { printf '%s\n' "$version"; return; }
  done
  for programs in /usr/lib/postgresql/*/bin; do
    programs=${programs%/bin}
    printf '%s\n' "${programs##*/}"
  done | sort -n | tail -n 1
}

# Records a major version in the data folder, so that it survives a power failure.
note() { # name, major
  printf '%s\n' "$2" | write_file "$data/$1"
  sync -f "$data"
}

note_major() { note major "$1"; } # major

# The cluster's name in etcd. To Patroni, the data of another major version is another cluster.
scope_of() { # major
  case $1 in
  15) printf '%s' "$cluster" ;;
  *) printf '%s-%s' "$cluster" "$1" ;;
  esac
}

# Whether a copy of another member's data is complete and durable. pg_basebackup writes its manifest last, after syncing all files. pg_rewind
# removes the manifest, but postmaster.opts shows that PostgreSQL has run on the data.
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

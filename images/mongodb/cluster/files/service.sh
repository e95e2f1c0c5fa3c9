# Sourced by the guest scripts and by the scripts of this image: the service's name, hooks and configuration.
# shellcheck disable=SC2034,SC2317 # used by the scripts that source this
service=mongodb
mongodb_volume=/var/lib/moult/data
mongodb_run=/run/mongodb

ask_keeps_data() { keeps_data=yes; }

# service_secrets DIRECTORY
service_secrets() {
  own=$(required node) || return 1
  /usr/lib/moult/secrets "$1" mongodb ca keyfile "server-$own"
}

has_data() { [ -e "$mongodb_volume/mongodb/WiredTiger.wt" ]; }

# From now on, mongodb-configure refuses an empty data directory, whatever the instance's tags say.
mark_founded() {
  rm -f "$mongodb_volume/resync"
  [ ! -e "$mongodb_volume/founded" ] || return 0
  : >"$mongodb_volume/founded"
  sync -f "$mongodb_volume/founded"
}

# write_config REPLICA_SET NODE ADDRESSES: needs the secrets in place. mongod reads YAML, of which JSON is a subset.
write_config() {
  # mongod refuses a key file that its group can read.
  chown mongodb "$mongodb_run/secrets/keyfile"
  chmod 400 "$mongodb_run/secrets/keyfile"
  jq -n --arg set "$1" --arg node "$2" --arg addresses "$3" --arg secrets "$mongodb_run/secrets" --arg data "$mongodb_volume/mongodb" '{
    storage: { dbPath: $data },
    replication: { replSetName: $set },
    net: {
      port: 27017,
      bindIp: $addresses,
      unixDomainSocket: { enabled: false },
      tls: {
        mode: "requireTLS",
        CAFile: ($secrets + "/ca"),
        certificateKeyFile: ($secrets + "/server-" + $node),
        allowConnectionsWithoutCertificates: true
      }
    },
    security: { authorization: "enabled", keyFile: ($secrets + "/keyfile") },
    # By default, a member rejects operations for 15 s after SIGTERM before it stops.
    setParameter: { shutdownTimeoutMillisForSignaledShutdown: 1000 }
  }' >"$mongodb_run/config.json"
  chgrp mongodb "$mongodb_run/config.json"
  echo "GLIBC_TUNABLES=$(glibc_tunables "$(uname -r)")" >"$mongodb_run/environment"
}

# glibc_tunables KERNEL: TCMalloc's per-CPU caches need glibc to leave restartable sequences alone. With that setting, however,
# MongoDB 8 refuses to start on Linux 6.19 and newer (SERVER-121912).
glibc_tunables() {
  printf '6.19\n%s\n' "$1" | sort -CV || echo glibc.pthread.rseq=0
}

# Without AVX, mongod ends with "Illegal instruction" and no explanation.
has_avx() {
  grep -qw avx /proc/cpuinfo || { echo 'MongoDB needs a processor with AVX: choose another instance type'; return 1; }
}

# The instance that tests a new image has no service address and no certificates.
certificate_is_valid() {
  address=$(setting service-address) || return 1
  [ -n "$address" ] || return 0
  node=$(required node) || return 1
  directory=$(mktemp -d /run/moult-secrets.XXXXXX)
  service_secrets "$directory" && verify_certificate "$directory/ca" "$directory/server-$node" "$node" "$address"
  status=$?
  rm -rf "$directory"
  return "$status"
}

# verify_certificate CA FILE NODE ADDRESS: members present it as servers and as clients. One day outlasts an upgrade.
verify_certificate() {
  openssl verify -CAfile "$1" -purpose sslserver -verify_hostname "$3" -verify_ip "$4" "$2" || return 1
  openssl verify -CAfile "$1" -purpose sslclient -verify_hostname localhost -verify_ip 127.0.0.1 "$2" || return 1
  openssl x509 -in "$2" -noout -checkend 86400 || return 1
  certified=$(openssl x509 -in "$2" -noout -pubkey)
  [ "$certified" = "$(openssl pkey -in "$2" -pubout)" ] || { echo "the private key of $3 does not match its certificate"; return 1; }
}

service_checks() {
  check 'the processor has AVX' has_avx
  check 'mongod runs' /usr/local/bin/mongod --version
  check 'the certificate is valid' certificate_is_valid
}

# Sourced by the guest scripts and by the scripts of this image: the service's name, hooks and configuration.
# shellcheck disable=SC2034,SC2317 # used by the scripts that source this
service=cassandra
cassandra_volume=/var/lib/moult/data
cassandra_run=/run/cassandra

ask_keeps_data() { keeps_data=yes; }

# service_secrets DIRECTORY
service_secrets() {
  own=$(required node) || return 1
  /usr/lib/moult/secrets "$1" cassandra ca "server-$own" "ring-$own"
}

has_data() { [ -d "$cassandra_volume/cassandra/data/system" ]; }

# storage_stage VERSION: its place on the way from 4.1 to 5.0.
storage_stage() {
  case $1 in
  4.*) echo 0 ;;
  *+cassandra-4) echo 1 ;;
  *+upgrading) echo 2 ;;
  *) echo 3 ;;
  esac
}

# version_problem VOLUME VERSION: prints why this version must not open the volume, if there is a reason.
version_problem() {
  [ -s "$1/version" ] || return 0
  last=$(cat "$1/version")
  before=$(storage_stage "$last")
  now=$(storage_stage "$2")
  if [ "$before" -ge 2 ] && [ "$now" -lt 2 ]; then
    echo "Cassandra $last has opened this data, and $2 cannot read it"
  elif [ "$now" -gt $((before + 1)) ]; then
    echo "Cassandra $last has opened this data, and $2 would skip a storage compatibility mode"
  fi
}

# write_config NODE ADDRESS DIRECTORY: needs the secrets in place. Cassandra reads YAML, of which JSON is a subset.
write_config() {
  ring=$cassandra_run/secrets/ring-$1
  jq -r '"dc=dc1", "rack=" + .rack' "$ring" >"$cassandra_run/cassandra-rackdc.properties"
  # The image lacks this file if the definition has its own settings for the commit log.
  sync=$(cat /usr/lib/moult/synced-writes.json 2>/dev/null || echo '{"commitlog_sync": "periodic", "commitlog_sync_period": "10000ms"}')
  jq --argjson sync "$sync" --arg node "$1" --arg address "$2" --arg data "$3" --arg secrets "$cassandra_run/secrets" --arg version "$(cat /opt/cassandra/version)" '
    {
      ssl_context_factory: { class_name: "org.apache.cassandra.security.PEMBasedSslContextFactory", parameters: {} },
      keystore: ($secrets + "/server-" + $node),
      truststore: ($secrets + "/ca"),
      optional: false
    } as $tls | {
      cluster_name: .cluster,
      partitioner: "org.apache.cassandra.dht.Murmur3Partitioner",
      num_tokens: (.tokens | length),
      initial_token: (.tokens | join(",")),
      # All nodes of a new cluster start together with fixed tokens, and there is no data to stream.
      auto_bootstrap: false,
      seed_provider: [{ class_name: "org.apache.cassandra.locator.SimpleSeedProvider", parameters: [{ seeds: (.seeds | join(",")) }] }],
      endpoint_snitch: "GossipingPropertyFileSnitch",
      # A replica then answers a read at ONE from its own copy.
      dynamic_snitch: false,
      default_keyspace_rf: 3,
      listen_address: $address,
      rpc_address: "0.0.0.0",
      broadcast_rpc_address: $address,
      data_file_directories: [$data + "/data"],
      commitlog_directory: ($data + "/commitlog"),
      hints_directory: ($data + "/hints"),
      saved_caches_directory: ($data + "/saved_caches"),
      cdc_raw_directory: ($data + "/cdc_raw"),
      disk_failure_policy: "stop",
      authenticator: "PasswordAuthenticator",
      authorizer: "CassandraAuthorizer",
      role_manager: "CassandraRoleManager",
      client_encryption_options: ($tls + { enabled: true }),
      server_encryption_options: ($tls + { internode_encryption: "all", require_client_auth: true })
    } + $sync + if $version | startswith("4.") then {} else
      { storage_compatibility_mode: ({ "cassandra-4": "CASSANDRA_4", upgrading: "UPGRADING" }[$version | split("+")[1] // ""] // "NONE") }
    end' "$ring" >"$cassandra_run/cassandra.yaml"
  chgrp cassandra "$cassandra_run/cassandra.yaml" "$cassandra_run/cassandra-rackdc.properties"
}

# The instance that tests a new image has no service address and no secrets.
secrets_are_valid() {
  address=$(setting service-address) || return 1
  [ -n "$address" ] || return 0
  node=$(required node) || return 1
  directory=$(mktemp -d /run/moult-secrets.XXXXXX)
  service_secrets "$directory" && openssl verify -CAfile "$directory/ca" -verify_ip "$address" "$directory/server-$node"
  status=$?
  rm -rf "$directory"
  return "$status"
}

service_checks() {
  check 'Java runs' java -version
  check 'the certificate is valid' secrets_are_valid
}

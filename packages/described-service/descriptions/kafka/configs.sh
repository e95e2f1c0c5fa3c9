# The calls about the brokers' configuration, and finalizing, which changes it.

# Moult tells a refused finalization from a failed one by this exit code (finalize.refusalExitCode).
refusal_exit_code=65

# Prints a line for each setting that a dynamic value overrides on this broker, with that value and the one in the broker's file.
#
# A value also overrides its synonyms, as log.retention.ms does log.retention.hours. Kafka hides the value of a password.
list_dynamic_configs() {
  run_tool ConfigCommand --command-config --describe --all --entity-type brokers --entity-name "${node_id:?}" | awk '
    /configs for broker/ { is_answered = 1 }
    / synonyms=[{]DYNAMIC_/ {
      is_hidden = / sensitive=true /
      # Each synonym is SOURCE:NAME=VALUE, and the first one counts. A value may contain commas.
      sub(/^.* synonyms=[{]/, "")
      sub(/[}]$/, "")
      gsub(/, [A-Z_]+_CONFIG:/, "\n&")
      count = split($0, synonyms, "\n, ")
      for (i = 1; i <= count; i++) {
        setting = substr(synonyms[i], index(synonyms[i], ":") + 1)
        name = substr(setting, 1, index(setting, "=") - 1)
        value = substr(setting, length(name) + 2)
        if (i == 1) {
          dynamic_name = name
          dynamic_value = value
        }
        if (!(name in running))
          running[name] = is_hidden ? "" : "\tvalue=" (name == dynamic_name ? "" : dynamic_name "=") dynamic_value
        if (synonyms[i] ~ /^STATIC_/) in_file[name] = "\tconfigured=" value
      }
    }
    END {
      if (!is_answered) exit 1
      for (name in running) print name running[name] in_file[name]
    }'
}

# Prints the highest min.insync.replicas of the brokers, and the value that they all have once eligible leader replicas are enabled.
#
# Enabling that feature deletes the values of single brokers. Unless the cluster has a dynamic default, the active controller also makes
# the value in its own file the default: https://github.com/apache/kafka/pull/17952. Only a controller that is also a broker reports that
# value, so any other is assumed to have Kafka's default of 1.
predict_minimum() {
  local quorum controllers
  quorum=$(run_tool MetadataQuorumCommand --command-config describe --replication) || return
  controllers=$(awk '/Leader|Follower/ { printf "%s ", $1 }' <<<"$quorum")
  run_tool ConfigCommand --command-config --describe --all --entity-type brokers | awk -v controllers="${controllers:?}" '
    function value_after(prefix) { return match($0, prefix "min.insync.replicas=") ? int(substr($0, RSTART + RLENGTH)) : 0 }

    /configs for broker/ { broker = $5 }
    $1 ~ /^min.insync.replicas=/ {
      if (value_after(" ") > highest) highest = value_after(" ")
      cluster_default = value_after("DYNAMIC_DEFAULT_BROKER_CONFIG:")
      in_file[broker] = value_after("STATIC_BROKER_CONFIG:")
    }
    END {
      if (!highest) exit 1
      lowest_in_file = highest
      for (i = split(controllers, ids, " "); i > 0; i--) {
        value = in_file[ids[i]] ? in_file[ids[i]] : 1
        if (value < lowest_in_file) lowest_in_file = value
      }
      print highest, (cluster_default ? cluster_default : lowest_in_file)
    }'
}

refuse() {
  echo "$1"
  exit "$refusal_exit_code"
}

# Safety rule: finalizing never lowers min.insync.replicas. From 4.1, it enables eligible leader replicas, which could.
require_minimum_to_survive() {
  local prediction before after tool
  find_client_settings
  tool="kafka-configs.sh --bootstrap-server ${bootstrap_servers:-$SERVER} --command-config $client_properties"
  case $release in 3.* | 4.0.*) return ;; esac
  prediction=$(predict_minimum 2>/dev/null) ||
    refuse 'min.insync.replicas of the brokers cannot be read. The principal needs DescribeConfigs on the cluster.'
  read -r before after <<<"$prediction"
  [ -z "$MOULT_CONFIG" ] || tool='sudo -u kafka kafka-admin ConfigCommand'
  [ "$after" -ge "$before" ] ||
    refuse "min.insync.replicas could fall from $before to $after. First run on a broker: $tool --alter --entity-type brokers --entity-default --add-config min.insync.replicas=$before"
}

finalize() {
  local option=--release-version
  [[ $release != 3.* ]] || option=--metadata
  require_minimum_to_survive
  run_tool FeatureCommand --command-config upgrade "$option" "${release%.*}"
}

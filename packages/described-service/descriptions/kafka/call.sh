#!/bin/bash
# Runs one call of kafka.moult.yaml on a node. The first argument names the call.
#
# Kafka's tools run with the user, the Java and the class path of the running server, so it does not matter how Kafka was installed.
set -eo pipefail

# Moult tells a refused finalization from a failed one by this exit code (finalize.refusalExitCode).
refusal_exit_code=65

user_id=$(id -u "${MOULT_UNIT_USER:?}")
group_id=$(id -g "$MOULT_UNIT_USER")

# Safety rule: root opens no file that Kafka's user can write, and that user's code gains no privileges. Descriptor 3 is this script.
as_kafka() {
  setpriv --reuid "$user_id" --regid "$group_id" --init-groups --no-new-privs -- \
    sh -c 'cd "$0/cwd" 2>/dev/null || exit 1; exec "$@"' "$process" "$@" 3<&-
}

# A call fails in arbitrary ways if the server exits meanwhile, so this names the cause instead.
explain_failure() {
  local code=$?
  [ "$code" -eq 0 ] || [ -z "$process" ] || [ -e "$process/cwd" ] || echo 'Kafka has exited during the call' >&2
  exit "$code"
}

# argument_after PATTERN: prints the word that follows PATTERN on the server's command line.
argument_after() {
  tr '\0' '\n' 2>/dev/null <"$process/cmdline" | grep -xE -A1 -e "$1" | sed -n 2p
}

# Safety rule: any user can start a process with Kafka's arguments, so only those of the unit and its user count.
list_servers() {
  local control_group candidate
  control_group=$(systemctl show -p ControlGroup --value "${MOULT_UNIT:?}.service")
  for candidate in $(grep -lszx 'kafka[.]Kafka' /proc/[0-9]*/cmdline | xargs -r dirname); do
    grep -qsxF -e "$control_group" <(cut -d : -f 3- "$candidate/cgroup" 2>/dev/null) || continue
    [ "$(stat -c %u "$candidate" 2>/dev/null)" != "$user_id" ] || echo "$candidate"
  done
}

find_server() {
  process=$(list_servers)
  if [ -z "$process" ]; then
    echo 'Kafka is not running'
    exit 1
  elif [ ! -d "$process" ]; then
    echo 'expected one running Kafka server'
    exit 1
  fi
  # The server closes connections meanwhile, which makes find report an error.
  open_files=$(as_kafka find "$process/fd" -printf '%l\n' 2>/dev/null | sort -u) || true
  log_directories=$(sed -n 's,/[.]lock$,,p' <<<"$open_files")
  if [ -z "$log_directories" ]; then
    echo 'Kafka has not opened its log directory yet'
    exit 1
  fi
  server_jar=$(grep -m 1 -oE '.*/kafka_2[^-]*-[0-9.]+[.]jar' <<<"$open_files") || true
  release=$(sed -E 's/.*-([0-9.]+)[.]jar$/\1/' <<<"$server_jar")
  meta_properties=$(as_kafka cat "${log_directories%%$'\n'*}/meta.properties")
  node_id=$(sed -n 's/^node.id=//p' <<<"$meta_properties")
}

# On a node that Moult created, configure.sh has written the client properties. On an adopted one they are optional.
find_client_settings() {
  client_properties=$CLIENT
  [ -z "$MOULT_CONFIG" ] || client_properties=$MOULT_CONFIG/client.properties
  [ -e "$client_properties" ] || client_properties=/dev/null
  bootstrap_servers=$(as_kafka cat "$client_properties" | tr -d ' \r' | sed -n 's/^bootstrap.servers.//p')
}

# find_class TOOL: release by release, the tools move from the server's jar to the package org.apache.kafka.tools.
find_class() {
  local path
  path=$(as_kafka grep -aoE "kafka/(admin|tools)/$1[.]class" "$server_jar" | sed -n 1p) || true
  path=${path:-org/apache/kafka/tools/$1.class}
  tr / . <<<"${path%.class}"
}

# run_tool TOOL OPTION ARGUMENT...: OPTION is the tool's option for the client properties. $tool_seconds may limit its time.
run_tool() {
  find_client_settings
  as_kafka ${tool_seconds:+timeout "$tool_seconds"} "$process/exe" -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$(argument_after '-cp|-classpath')" \
    "$(find_class "$1")" --bootstrap-server "${bootstrap_servers:-$SERVER}" "$2" "$client_properties" "${@:3}"
}

# A broker opens its port only after it has recovered its logs, and has joined the cluster. State 0A is LISTEN.
is_port_closed() {
  local sockets
  sockets=$(cat "$process"/net/tcp* 2>/dev/null) || return 1
  ! grep -qE ":$(printf %04X "${SERVER##*:}") [0:]+ 0A " <<<"$sockets"
}

describe_node() {
  local roles
  roles=$(as_kafka grep '^\s*process.roles' "$(argument_after 'kafka[.]Kafka')" | grep -oE 'broker|controller' | sed 's/$/=yes/')
  echo "id=$node_id"
  echo "release=$release"
  echo "directories=$(wc -l <<<"$log_directories")"
  echo "$meta_properties"
  echo "$roles"
  if [[ $roles == *broker* ]] && is_port_closed; then echo starting=yes; fi
}

# The beginning of the awk programs that read the description of all topics.
read_topics='
  function field(name,    i) {
    for (i = 1; i <= NF; i++) if (index($i, name ": ") == 1) return substr($i, length(name) + 3)
  }
  function has(ids, one) { return index("," ids ",", "," one ",") > 0 }
  function count(ids,    parts) { return split(ids, parts, ",") }
  function add(kind,    group, partition) {
    group = field("Topic") ~ /^__/ ? "internal" : "own"
    partition = field("Partition")
    added[kind]++
    found[kind, group, ++size[kind, group]] = field("Topic") (partition == "" ? "" : "-" partition)
  }
  # Ten examples are enough for a message, and the size of an answer is limited. The internal topics come last.
  function print_list(kind,    own, i) {
    own = size[kind, "own"] + 0
    for (i = 1; i <= added[kind] && i <= 10; i++)
      list[kind] = list[kind] " " (i <= own ? found[kind, "own", i] : found[kind, "internal", i - own])
    print kind "=" list[kind] (added[kind] > 10 ? " and " (added[kind] - 10) " more" : "")
  }

  # The tool may print an error and still exit with 0.
  /^Error/ { print; exit 1 }
  /^Topic:/ { minimum = match($0, /[ ,]min.insync.replicas=/) ? int(substr($0, RSTART + RLENGTH)) : 1 }
'

# Prints three lists about the partitions that have a replica on this broker:
#   behind        partitions whose replica here is not in sync
#   needed        partitions that cannot spare this broker now
#   withoutSpare  topics that can never spare it, because they have no more replicas than min.insync.replicas
classify_partitions() {
  run_tool TopicCommand --command-config --describe | awk -F '\t' -v id="${node_id:?}" "$read_topics"'
    field("Partition") == "" || !has(field("Replicas"), id) { next }
    {
      topic = field("Topic")
      replicas = count(field("Replicas"))
      in_sync = count(field("Isr"))
      is_in_sync = has(field("Isr"), id)
      is_offline = field("Leader") !~ /^[0-9]/

      if (!is_in_sync) add("behind")
      if (replicas <= minimum) {
        if (!listed[topic]++) list["withoutSpare"] = list["withoutSpare"] " " topic
        is_needed = is_in_sync && in_sync < replicas
      } else if (is_in_sync) {
        is_needed = in_sync <= minimum
      } else {
        # The partition already rejects writes, and this replica may end that by catching up.
        is_needed = in_sync < minimum
      }
      if (is_needed || (is_offline && replicas > 1)) add("needed")
    }
    END {
      print_list("behind")
      print_list("needed")
      print_list("withoutSpare")
    }'
}

# Prints the totals of the whole cluster, and these lists:
#   offline       partitions without a leader
#   underMinimum  partitions that have lost in-sync replicas, and now have fewer than min.insync.replicas
#   moving        partitions that are being reassigned
#   throttled     topics with throttled replicas, of which no partition is being reassigned
#   behind-ID     for each broker that has any, the partitions whose replica there is not in sync
survey_partitions() {
  run_tool TopicCommand --command-config --describe | awk -F '\t' "$read_topics"'
    function end_topic(    line) {
      line = $0
      $0 = throttled_topic
      if (throttled_topic != "") add("throttled")
      $0 = line
    }

    /^Topic:/ {
      end_topic()
      throttled_topic = /[.]replication[.]throttled[.]replicas=[0-9*]/ ? $0 : ""
    }
    field("Partition") == "" { next }
    {
      total++
      adding = field("Adding Replicas")
      if ((adding field("Removing Replicas")) != "") {
        add("moving")
        throttled_topic = ""
      }
      # A replica that a reassignment adds is expected to be behind.
      lagging = 0
      for (i = split(field("Replicas"), ids, ","); i > 0; i--) {
        led[ids[i]] += 0
        if (has(field("Isr"), ids[i]) || has(adding, ids[i])) continue
        add("behind-" ids[i])
        lagging++
      }
      if (field("Leader") !~ /^[0-9]/) {
        add("offline")
        next
      }
      led[field("Leader")]++
      if (lagging) under_replicated++
      if (lagging && count(field("Isr")) < minimum) add("underMinimum")
    }
    END {
      end_topic()
      print_list("offline")
      print_list("underMinimum")
      print_list("moving")
      print_list("throttled")
      for (id in led) {
        if (added["behind-" id]) print_list("behind-" id)
        for (i = ++brokers; i > 1 && sorted[i - 1] > id + 0; i--) sorted[i] = sorted[i - 1]
        sorted[i] = id + 0
      }
      printf "summary=%d partitions, %d offline, %d under-replicated", total, added["offline"], under_replicated
      for (i = 1; i <= brokers; i++) printf "%s %d leads %d", (i == 1 ? "; broker" : ", broker"), sorted[i], led[sorted[i]]
      print ""
    }'
}

# Prints how much a starting broker has read from its disk, or else how much smaller its replicas are than the largest ones.
measure_progress() {
  if is_port_closed; then
    as_kafka cat "$process/io" | awk '$1 == "read_bytes:" { printf "recoveredMiB=%d\n", $2 / 2 ^ 20 }'
    return
  fi
  # The tool waits for every broker, and the check of this one must not wait that long. Each record is one object of its JSON.
  tool_seconds=15 run_tool LogDirsCommand --command-config --describe | tr '{' '\n' | awk -v id="${node_id:?}" '
    function value_of(key) { return match($0, "\"" key "\":[^,}]*") ? substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) : "" }

    value_of("broker") != "" { broker = value_of("broker") }
    value_of("partition") != "" {
      partition = value_of("partition")
      size = value_of("size") + 0
      if (size > largest[partition]) largest[partition] = size
      if (broker == id) {
        own[partition] = size
        is_listed = 1
      }
    }
    END {
      for (partition in own) behind += largest[partition] - own[partition]
      if (is_listed) printf "behindMiB=%d\n", behind / 2 ^ 20
    }'
}

# Safety rule: only preferred leaders are elected, because an unclean election loses records. A preferred replica that is not in sync keeps
# following, which the tool reports as an error.
elect_preferred_leaders() {
  local output
  output=$(run_tool LeaderElectionCommand --admin.config --election-type preferred --all-topic-partitions 2>&1) && return
  if grep -q '^Error completing' <<<"$output"; then
    output=$(grep '^Error completing' <<<"$output" | grep -v PreferredLeaderNotAvailableException) || return 0
  fi
  sed -n 1,3p <<<"$output"
  return 1
}

# list_needing_others IDS: prints the partitions that work now, and would not with only these brokers.
#
# An offline partition is not listed, even if a crashing broker has its only current copy. A stop keeps that copy, and may be the only way
# to bring it back. A rebuild, which would discard it, has its own check.
list_needing_others() {
  run_tool TopicCommand --command-config --describe | awk -F '\t' -v healthy="${1:?}" "$read_topics"'
    field("Partition") == "" || field("Leader") !~ /^[0-9]/ || count(field("Replicas")) == 1 { next }
    {
      in_sync = split(field("Isr"), ids, ",")
      remaining = 0
      for (i = 1; i <= in_sync; i++) remaining += has(healthy, ids[i])
      has_spare = count(field("Replicas")) > minimum
      if (remaining == 0 || (has_spare && in_sync >= minimum && remaining < minimum)) add("needed")
    }
    END { print_list("needed") }'
}

# list_only_copies ID: prints a line for each topic with partitions whose only replica is on that broker, which may be down.
list_only_copies() {
  run_tool TopicCommand --command-config --describe | awk -v id="${1:?}" '
    # The tool may print an error and still exit with 0.
    /^Error/ { print; exit 1 }
    $3 == "Partition:" {
      partitions[$2]++
      if ($7 != "Replicas:") { print "unexpected line:", $0; exit 1 }
      if ($8 == id && !lost[$2]++) topics[++count] = $2
    }
    END { for (i = 1; i <= count; i++) print topics[i], lost[topics[i]], "of", partitions[topics[i]], "partitions" }'
}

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

# A cluster that an older Moult created gets the denial here. The ACLs of an adopted cluster belong to its owners.
create_topic() {
  [ -z "$MOULT_CONFIG" ] || run_tool AclCommand --command-config --add --deny-principal User:app --operation All --topic moult
  run_tool TopicCommand --command-config --create --if-not-exists --topic moult --partitions 6 "$@"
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

trap explain_failure EXIT
find_server
call=$1
shift
case $call in
node) describe_node ;;
quorum) run_tool MetadataQuorumCommand --command-config describe --replication ;;
features) run_tool FeatureCommand --command-config describe ;;
partitions) classify_partitions ;;
partitions-without) list_needing_others "$1" ;;
dynamic-configs) list_dynamic_configs ;;
survey) survey_partitions ;;
progress) measure_progress ;;
elect) elect_preferred_leaders ;;
only-copies) list_only_copies "$1" ;;
create-topic) create_topic "$@" ;;
write) run_tool ConsoleProducer --producer.config --topic moult --sync --request-required-acks all ;;
finalize) finalize ;;
*) echo "there is no call $call" && exit 1 ;;
esac

# The calls about topics and their partitions.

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

# Starting a tool takes seconds, so one description of all topics serves both this broker's checks and those of the data.
describe_partitions() {
  local topics
  topics=$(run_tool TopicCommand --command-config --describe) || { sed -n 1,3p <<<"$topics" && return 1; }
  classify_partitions <<<"$topics"
  survey_partitions <<<"$topics"
}

# Prints three lists about the partitions that have a replica on this broker:
#   behind        partitions whose replica here is not in sync
#   needed        partitions that cannot spare this broker now
#   withoutSpare  topics that can never spare it, because they have no more replicas than min.insync.replicas
classify_partitions() {
  awk -F '\t' -v id="${node_id:?}" "$read_topics"'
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
#   lagging       partitions whose replica on this broker is not in sync, unless a reassignment is adding it
survey_partitions() {
  awk -F '\t' -v own_id="${node_id:?}" "$read_topics"'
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
        if (ids[i] == own_id) add("lagging")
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
      print_list("lagging")
      for (id in led) {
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

# A cluster that an older Moult created gets the denial here. The ACLs of an adopted cluster belong to its owners.
create_topic() {
  [ -z "$MOULT_CONFIG" ] || run_tool AclCommand --command-config --add --deny-principal User:app --operation All --topic moult
  run_tool TopicCommand --command-config --create --if-not-exists --topic moult --partitions 6 "$@"
}

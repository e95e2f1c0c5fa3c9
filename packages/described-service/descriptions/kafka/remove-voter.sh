# Runs on a healthy node: removes the node that will be emptied from the metadata quorum.

# Safety rule: a broker that is the last in-sync replica of a partition would lead it again with an empty log, and the other replicas
# would then delete their copies. Such a partition has no leader, or will have none once Kafka notices that the broker is down.
partitions=$(kafka-admin TopicCommand --describe)
if echo "$partitions" | grep '^Error'; then exit 1; fi
at_risk=$(echo "$partitions" | awk -v id="$MOULT_REJOINING_ID" '
  $3 == "Partition:" && $8 ~ /,/ && index("," $8 ",", "," id ",") && ($6 !~ /^[0-9]/ || $10 == id) { printf " %s-%s", $2, $4 }')
if [ -n "$at_risk" ]; then
  echo "first elect an unclean leader, because no other replica is in sync for:$at_risk"
  exit 1
fi

quorum=$(kafka-admin MetadataQuorumCommand describe --replication)
directory_id=$(echo "$quorum" | awk -v id="$MOULT_REJOINING_ID" '$1 == id && /Leader|Follower/ { print $2 }')

# An earlier attempt may have removed it.
[ -n "$directory_id" ] || exit 0
kafka-admin MetadataQuorumCommand remove-controller --controller-id "$MOULT_REJOINING_ID" "--controller-directory-id=$directory_id"

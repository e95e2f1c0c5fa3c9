# Runs on the emptied node after its start, as an observer: makes it a voter. Kafka refuses that until it has caught up.
directory_id=$(sed -n 's/^directory.id=//p' "$MOULT_DATA/meta.properties")
quorum=$(kafka-admin MetadataQuorumCommand describe --replication)

# An earlier attempt may have added it.
if echo "$quorum" | grep -F -e "${directory_id:?}" | grep -qE 'Leader|Follower'; then exit 0; fi

# The tool reads the node's identity and its own client settings from one file.
cat "$MOULT_CONFIG/server.properties" "$MOULT_CONFIG/client.properties" >"$MOULT_CONFIG/add-voter.properties"
kafka-tool MetadataQuorumCommand --bootstrap-server "$MOULT_ADDRESS:9094" \
  --command-config "$MOULT_CONFIG/add-voter.properties" add-controller

# Formats the volume of a new cluster's node.
#
# The quorum is dynamic from the start. It knows a voter by the ID of its directory, so a node that lost its volume cannot vote again
# until it has caught up and was added. A static quorum would count the vote of the empty node.
cluster_id=$(cat "$MOULT_CONFIG/cluster-id")

# All nodes must name the same first voters, so the IDs of their directories are derived from that of the cluster.
voters=
id=0
for address in $MOULT_MEMBERS; do
  id=$((id + 1))
  directory_id=$(echo "$cluster_id $id" | sha256sum | cut -c 1-21)A
  voters=${voters:+$voters,}$id@$address:9093:$directory_id
done

kafka-tool StorageTool format --config "$MOULT_CONFIG/server.properties" --cluster-id "$cluster_id" \
  --initial-controllers "$voters" --ignore-formatted

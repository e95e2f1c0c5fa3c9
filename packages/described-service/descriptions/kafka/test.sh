# Starts a temporary broker on loopback, and uses kafka-admin to show a consumer group's lag and to reassign a partition.
MOULT_CONFIG=$(mktemp -d)
export MOULT_CONFIG
cd "$MOULT_CONFIG"

cat >server.properties <<END
process.roles=broker,controller
node.id=1
log.dirs=$PWD/data
controller.quorum.voters=1@127.0.0.1:19093
listeners=PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:19093
controller.listener.names=CONTROLLER
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
log.cleaner.dedupe.buffer.size=2097152
END
echo bootstrap.servers=127.0.0.1:19092 >client.properties

kafka-tool StorageTool format --config server.properties --cluster-id moultImageTest00000000
kafka-tool kafka.Kafka server.properties >server.log 2>&1 &
server=$!
trap '[ $? -eq 0 ] || tail -n 20 server.log; kill -KILL "$server" || :; rm -rf "$MOULT_CONFIG"' EXIT

# The build limits this wait.
until ss -Htln 'sport = 19092' | grep -q .; do
  kill -0 "$server"
  sleep 1
done

# The group reads one of three records.
seq 3 | kafka-admin ConsoleProducer --topic orders --sync
kafka-admin ConsoleConsumer --topic orders --group billing --from-beginning --max-messages 1
kafka-admin ConsumerGroupCommand --describe --group billing | tee lag
grep -qE '^billing +orders +0 +1 +3 +2 ' lag

echo '{ "version": 1, "partitions": [{ "topic": "orders", "partition": 0, "replicas": [1] }] }' >plan.json
kafka-admin ReassignPartitionsCommand --execute --reassignment-json-file plan.json | tee reassignment
grep -q 'Successfully started partition reassignment for orders-0' reassignment

# Prints each key whose last record is not a tombstone, from the member's own replicas.
admin = AdminClient(CONNECTION)
cluster = admin.list_topics(KEYS_TOPIC, timeout=30)
topic = cluster.topics[KEYS_TOPIC]
if topic.error is not None:
    raise KafkaException(topic.error)
member = next((broker.id for broker in cluster.brokers.values() if broker.host == os.environ["MOULT_ADDRESS"]), None)
if member is None:
    sys.exit("the cluster does not list this broker as running")

# All records of a key are in one partition, so they arrive in order.
is_stored = {}
for partition in topic.partitions.values():
    # In a cluster of more than three nodes, a member has no replica of some partitions.
    source = cluster.brokers[member if member in partition.replicas else partition.leader]
    is_stored.update(Broker(source.host, source.port).read_records(KEYS_TOPIC, partition.id))

print(*(key for key in is_stored if is_stored[key]), sep="\n")

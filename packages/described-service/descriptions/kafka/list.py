#!/usr/bin/python3
"""Prints the key of every record in the topic. Moult ends it if a partition cannot be read to its end."""
import os

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, TopicPartition

TOPIC = os.environ["MOULT_KEY_PREFIX"] + "records"
CONNECTION = {
    "bootstrap.servers": os.environ["MOULT_ADDRESSES"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": os.environ["MOULT_CA_FILE"],
    # A cluster that was created from an older image has only the shared login.
    "sasl.mechanism": "PLAIN" if os.environ["MOULT_USER"] == "app" else "SCRAM-SHA-512",
    "sasl.username": os.environ["MOULT_USER"],
    "sasl.password": os.environ["MOULT_PASSWORD"],
}

consumer = Consumer({**CONNECTION, "group.id": TOPIC, "enable.auto.commit": False, "enable.partition.eof": True})
topic = consumer.list_topics(TOPIC, timeout=30).topics[TOPIC]
if topic.error is not None:
    raise KafkaException(topic.error)

unread = set(topic.partitions)
consumer.assign([TopicPartition(TOPIC, partition, OFFSET_BEGINNING) for partition in unread])
while unread:
    message = consumer.poll()
    if message.error() is None:
        print(message.key().decode())
    elif message.error().code() == KafkaError._PARTITION_EOF:
        unread.discard(message.partition())
    else:
        raise KafkaException(message.error())

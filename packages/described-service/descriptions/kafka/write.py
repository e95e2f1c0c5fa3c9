#!/usr/bin/python3
"""Writes each key from standard input as a record with acks=all, and reports its acknowledgement."""
import os
import sys
import threading

from confluent_kafka import KafkaError, KafkaException, Message, Producer
from confluent_kafka.admin import AdminClient, NewTopic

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


def create_topic() -> None:
    """Creates the topic with the cluster's default replication factor, unless it exists."""
    admin = AdminClient(CONNECTION)
    try:
        admin.create_topics([NewTopic(TOPIC, num_partitions=6, replication_factor=-1)])[TOPIC].result()
    except KafkaException as error:
        if error.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
            raise


def deliver_reports(producer: Producer) -> None:
    while True:
        producer.poll(1)


def report(error: KafkaError | None, message: Message) -> None:
    if error is None:
        print("ok", message.key().decode(), flush=True)
    else:
        print(error, file=sys.stderr)


create_topic()
writer = Producer({**CONNECTION, "acks": "all", "enable.idempotence": True, "on_delivery": report})
threading.Thread(target=deliver_reports, args=[writer], daemon=True).start()
for line in sys.stdin:
    writer.produce(TOPIC, key=line.strip(), value="1")
writer.flush(5)

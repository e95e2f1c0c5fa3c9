#!/usr/bin/python3
"""Writes 100 small records with acks=all for each number on standard input, and reports when all are acknowledged."""
import os
import sys
import threading

from confluent_kafka import KafkaError, KafkaException, Message, Producer
from confluent_kafka.admin import AdminClient, NewTopic

TOPIC = os.environ["MOULT_KEY_PREFIX"] + "load"
BATCH_SIZE = 100
CONNECTION = {
    "bootstrap.servers": os.environ["MOULT_ADDRESSES"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": os.environ["MOULT_CA_FILE"],
    # A cluster that was created from an older image has only the shared login.
    "sasl.mechanism": "PLAIN" if os.environ["MOULT_USER"] == "app" else "SCRAM-SHA-512",
    "sasl.username": os.environ["MOULT_USER"],
    "sasl.password": os.environ["MOULT_PASSWORD"],
}
# Kafka deletes only whole segments, so both limits are needed to bound a partition.
RETENTION = {"retention.bytes": str(16 * 2**20), "segment.bytes": str(8 * 2**20)}


def create_topic() -> None:
    """Creates the topic with the cluster's default replication factor, unless it exists."""
    admin = AdminClient(CONNECTION)
    try:
        admin.create_topics([NewTopic(TOPIC, num_partitions=6, replication_factor=-1, config=RETENTION)])[TOPIC].result()
    except KafkaException as error:
        if error.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
            raise


def deliver_reports(producer: Producer) -> None:
    while True:
        producer.poll(1)


def write_batch(producer: Producer, number: str) -> None:
    missing = BATCH_SIZE

    def report(error: KafkaError | None, _message: Message) -> None:
        nonlocal missing
        if error is not None:
            print(error, file=sys.stderr)
            return
        missing -= 1
        if missing == 0:
            print("ok", number, flush=True)

    for key in range(BATCH_SIZE):
        producer.produce(TOPIC, key=str(key), value=number.zfill(64), on_delivery=report)


create_topic()
writer = Producer({**CONNECTION, "acks": "all", "enable.idempotence": True, "message.timeout.ms": 15000})
threading.Thread(target=deliver_reports, args=[writer], daemon=True).start()
for line in sys.stdin:
    write_batch(writer, line.strip())

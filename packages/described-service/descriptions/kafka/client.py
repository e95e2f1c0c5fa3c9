#!/usr/bin/python3
"""Begins each script of the workload. The description appends the script's own file."""
import os
import sys
import threading

from confluent_kafka import KafkaError, KafkaException, Message, Producer
from confluent_kafka.admin import AdminClient, NewTopic

KEYS_TOPIC = os.environ["MOULT_KEY_PREFIX"] + "records"
CONNECTION = {
    "bootstrap.servers": os.environ["MOULT_ADDRESSES"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": os.environ["MOULT_CA_FILE"],
    # A cluster that was created from an older image has only the shared login.
    "sasl.mechanism": "PLAIN" if os.environ["MOULT_USER"] == "app" else "SCRAM-SHA-512",
    "sasl.username": os.environ["MOULT_USER"],
    "sasl.password": os.environ["MOULT_PASSWORD"],
}


def create_topic(name: str, settings: dict[str, str]) -> None:
    """Creates a topic with the cluster's default replication factor, unless it exists."""
    admin = AdminClient(CONNECTION)
    try:
        admin.create_topics([NewTopic(name, num_partitions=6, replication_factor=-1, config=settings)])[name].result()
    except KafkaException as error:
        if error.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
            raise


def start_producer(settings: dict[str, object]) -> Producer:
    """Starts a producer with acks=all, and a thread that delivers its reports."""
    producer = Producer({**CONNECTION, "acks": "all", "enable.idempotence": True, **settings})

    def deliver_reports() -> None:
        while True:
            producer.poll(1)

    threading.Thread(target=deliver_reports, daemon=True).start()
    return producer


def report_key(error: KafkaError | None, message: Message) -> None:
    if error is None:
        print("ok", message.key().decode(), flush=True)
    else:
        print(error, file=sys.stderr)


def produce_keys(value: str | None) -> None:
    """Writes a record for each key from standard input, and reports its acknowledgement."""
    # The broker's own compression.type would hide the records from fetch.py.
    create_topic(KEYS_TOPIC, {"compression.type": "uncompressed"})
    producer = start_producer({"on_delivery": report_key})
    for line in sys.stdin:
        producer.produce(KEYS_TOPIC, key=line.strip(), value=value)
    producer.flush(5)

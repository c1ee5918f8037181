"""Reads several topics in the group `audit`, and prints each record before it commits it.

Arguments: library, way to choose the topics, bootstrap servers, group protocol.
"""

import sys
import time

library, way, servers, protocol = sys.argv[1:]
TOPICS = ["events.north", "events.south"]


def handle(topic: str) -> None:
    time.sleep(0.5)
    print(topic, flush=True)


def with_confluent_kafka() -> None:
    from confluent_kafka import Consumer, TopicPartition

    config = {"bootstrap.servers": servers, "group.id": "audit", "group.protocol": protocol}
    consumer = Consumer({**config, "auto.offset.reset": "earliest", "enable.auto.commit": False})
    if way == "assign":
        consumer.assign([TopicPartition(topic, 0) for topic in TOPICS])
    else:
        consumer.subscribe(["^events[.].*"] if way == "pattern" else TOPICS)
    while True:
        record = consumer.poll(1)
        if record is not None and record.error() is None:
            handle(record.topic())
            consumer.commit(record, asynchronous=False)


def with_kafka_python() -> None:
    from kafka import KafkaConsumer, OffsetAndMetadata, TopicPartition

    consumer = KafkaConsumer(
        bootstrap_servers=servers.split(","), group_id="audit", auto_offset_reset="earliest", enable_auto_commit=False
    )
    if way == "assign":
        consumer.assign([TopicPartition(topic, 0) for topic in TOPICS])
    else:
        consumer.subscribe(TOPICS)
    while True:
        for partition, records in consumer.poll(1000, max_records=1).items():
            handle(partition.topic)
            consumer.commit({partition: OffsetAndMetadata(records[-1].offset + 1, "", -1)})


globals()["with_" + library.replace("-", "_")]()

"""A member of a share group. ledger.ts describes what it does and prints. Arguments: servers, group, topic."""
import sys
import time

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer


def show(what, *numbers):
    print(what, int(time.time() * 1000), *numbers, flush=True)


def show_record(what, record):
    show(what, record.partition(), record.offset(), record.delivery_count())


servers, group, topic = sys.argv[1:]
consumer = ShareConsumer(
    {"bootstrap.servers": servers, "group.id": group, "share.acknowledgement.mode": "explicit", "max.poll.records": 20}
)
consumer.subscribe([topic])
while True:
    try:
        records = consumer.poll(0.2)
    except KafkaException as error:
        # The client reports lost connections and changed leaders, and recovers by itself.
        if error.args[0].fatal():
            raise
        print(error, file=sys.stderr)
        continue
    if len(records) == 0:
        show("idle")
        continue
    accepted = []
    for record in records:
        show_record("delivered", record)
        is_released = record.offset() % 25 == 0 and record.delivery_count() == 1
        consumer.acknowledge(record, AcknowledgeType.RELEASE if is_released else AcknowledgeType.ACCEPT)
        if not is_released:
            accepted.append(record)
    confirmed = {partition.partition for partition, error in consumer.commit_sync(30).items() if error is None}
    for record in accepted:
        if record.partition() in confirmed:
            show_record("confirmed", record)

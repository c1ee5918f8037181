"""A service that writes a bill for each order, and commits afterwards. Its group begins at the end, as by default."""
import contextlib
import os
import time

from kafka import KafkaConsumer, KafkaProducer, TopicPartition
from kafka.errors import KafkaError
from kafka.structs import OffsetAndMetadata

servers = os.environ["KAFKA_BROKERS"].split(",")
producer = KafkaProducer(bootstrap_servers=servers, acks="all")
consumer = KafkaConsumer(bootstrap_servers=servers, group_id="billing", enable_auto_commit=False, heartbeat_interval_ms=500)

# Without a first offset, every consumer that begins at the end can lose records.
orders = TopicPartition("orders", 0)
if consumer.committed(orders) is None:
    consumer.commit({orders: OffsetAndMetadata(0, "", -1)})
consumer.subscribe(["orders"])


def bill(order):
    while True:
        sent = producer.send("bills", key=order.key, value=b"bill for " + order.value)
        # The sender's thread can sleep for more than a minute although a batch waits. flush() wakes it.
        while not sent.is_done:
            with contextlib.suppress(KafkaError):
                producer.flush(1)
        if sent.succeeded():
            return
        time.sleep(0.2)


while True:
    try:
        for batch in consumer.poll(timeout_ms=500, max_records=2).values():
            for order in batch:
                bill(order)
            consumer.commit()
    except KafkaError as error:
        print(error, flush=True)

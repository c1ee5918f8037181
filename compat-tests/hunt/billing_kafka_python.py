"""A service that writes a bill for each order, and commits afterwards. Its group begins at the end, as by default."""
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
        try:
            # Without a timeout, the wait for a retry can last more than a minute.
            return producer.send("bills", key=order.key, value=b"bill for " + order.value).get(timeout=3)
        except KafkaError:
            time.sleep(0.2)


while True:
    try:
        for batch in consumer.poll(timeout_ms=500, max_records=2).values():
            for order in batch:
                bill(order)
            consumer.commit()
    except KafkaError as error:
        print(error, flush=True)

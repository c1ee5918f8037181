"""Faults and a moved clock, with the packages ottla and confluent-kafka: python scenario.py"""

import ottla
from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient

broker = ottla.start()
bootstrap_servers = broker.bootstrap_servers


def send(value):
    producer.produce("orders", value)
    producer.flush()


def read(count):
    return ", ".join(message.value().decode() for message in consumer.consume(count, timeout=20))


producer = Producer({"bootstrap.servers": bootstrap_servers, "enable.idempotence": True})

moved = broker.add_fault(api="Produce", error="NOT_LEADER_OR_FOLLOWER", times=2)
send("coffee")
moved.wait(2)
print("coffee was sent again after 2 errors")

lost = broker.add_fault(api="Produce", close="after", times=1)
send("tea")
lost.wait()
print("tea was sent again after its answer was lost")
producer.close()

written = broker.records("orders")
print("written:", ", ".join(record.value for record in written))

consumer = Consumer(
    {"bootstrap.servers": bootstrap_servers, "group.id": "kitchen", "auto.offset.reset": "earliest"}
)
consumer.subscribe(["orders"])
print("read:", read(2))

before = broker.wait_for_group("kitchen")
broker.advance_clock("8 days")  # retention.ms is 7 days
after = broker.wait_for_group("kitchen")
assert after == before
print("the consumer is still a member after 8 days")
print("records left:", len(broker.records("orders")))

broker.produce("orders", "cake")
print("read:", read(1))
consumer.close()

broker.reset()
topics = AdminClient({"bootstrap.servers": bootstrap_servers}).list_topics().topics
print("topics after the reset:", len(topics))
broker.stop()

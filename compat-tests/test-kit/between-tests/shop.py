"""Copies `orders` to `receipts` with librdkafka until it is killed. main.ts describes the arguments."""
import sys
import traceback

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

servers, protocol, mode = sys.argv[1:]
has_transactions = mode == "transactions"

producer = Producer({
    "bootstrap.servers": servers,
    "enable.idempotence": True,
    **({"transactional.id": "shop"} if has_transactions else {}),
})
consumer = Consumer({
    "bootstrap.servers": servers,
    "group.id": "shop",
    "group.protocol": protocol,
    "auto.offset.reset": "error",
    "enable.auto.commit": not has_transactions,
    "auto.commit.interval.ms": 100,
    "fetch.wait.max.ms": 100,
})
if has_transactions:
    producer.init_transactions()
consumer.subscribe(["orders"])

try:
    while True:
        order = consumer.poll(0.1)
        if order is None:
            continue
        if order.error():
            raise KafkaException(order.error())
        if has_transactions:
            producer.begin_transaction()
        producer.produce("receipts", order.value())
        producer.flush()
        if has_transactions:
            position = TopicPartition(order.topic(), order.partition(), order.offset() + 1)
            producer.send_offsets_to_transaction([position], consumer.consumer_group_metadata())
            producer.commit_transaction()
except KafkaException:
    # Any error ends the copying. The consumer stays, because reset() can fail a call in flight and the check waits for its return.
    traceback.print_exc()
    while True:
        consumer.poll(0.1)

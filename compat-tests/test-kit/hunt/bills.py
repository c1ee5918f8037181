"""Services of confluent-kafka that write a bill to Kafka for each order. The first argument selects one, and the second is `bug` or `twin`."""
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer

import formats

SERVICE, VARIANT = sys.argv[1:]
HAS_BUG = VARIANT == "bug"
servers = {"bootstrap.servers": os.environ["KAFKA_BROKERS"]}
consumer = Consumer({**servers, "group.id": "bills", "auto.offset.reset": "earliest", "enable.auto.commit": False, "heartbeat.interval.ms": 1000})
producer = Producer({**servers, "enable.idempotence": True, "linger.ms": 300})


def bill(order):
    value = formats.write({"id": order["id"], "account": order["account"], "amount": order["amount"] * 2}, "bills")
    producer.produce("bills", value, order["id"], on_delivery=lambda error, _: error and os._exit(1))


def orders_in(messages, read=formats.read, errors=ValueError):
    for message in messages:
        try:
            yield read(message.value())
        except errors as error:
            print(f"skipping offset {message.offset()}: {error}")


def skipping(messages):
    """Skips a record after any error of the deserializer."""
    for order in filter(None, orders_in(messages, formats.read_once, Exception) if HAS_BUG else orders_in(messages)):
        bill(order)
    producer.flush()


def batching(messages):
    """Does not expect a record without a value, and gives up the batch after an unknown error."""
    try:
        for order in orders_in(messages) if HAS_BUG else filter(None, orders_in(messages)):
            bill(order)
    except TypeError as error:
        print(f"batch failed: {error}")
    producer.flush()


def lingering(messages):
    """Commits while its results still wait in the producer."""
    for order in filter(None, orders_in(messages)):
        bill(order)
    if not HAS_BUG:
        producer.flush()


def adding(messages):
    """Writes running totals, which it keeps in a file. Adds the amount of a record again when it gets the record again."""
    for order in filter(None, orders_in(messages)):
        with open(os.environ["STATE"], "a+") as state:
            state.seek(0)
            rows = [line.split() for line in state]
            if HAS_BUG or order["id"] not in [row[0] for row in rows]:
                rows.append([order["id"], order["account"], order["amount"]])
                print(*rows[-1], file=state)
        end = max(at for at, row in enumerate(rows) if row[0] == order["id"]) + 1
        total = sum(int(amount) for _, account, amount in rows[:end] if account == order["account"])
        producer.produce("bills", formats.write({"id": "total", "account": order["account"], "amount": total}, "bills"), order["account"])
    producer.flush()


handle = globals()[SERVICE]
consumer.subscribe(["orders"])
while True:
    batch = [message for message in consumer.consume(100, 0.1) if not message.error()]
    if batch:
        handle(batch)
        try:
            consumer.commit(asynchronous=False)
        except KafkaException as error:
            print(error)

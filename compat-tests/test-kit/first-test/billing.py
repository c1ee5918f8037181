"""Copies `orders` to `bills`. Arguments: library, bootstrap servers, group protocol. All else has its default."""

import asyncio
import sys

library, servers, protocol = sys.argv[1:]


def with_confluent_kafka() -> None:
    from confluent_kafka import Consumer, Producer

    producer = Producer({"bootstrap.servers": servers})
    consumer = Consumer({"bootstrap.servers": servers, "group.id": "billing", "group.protocol": protocol})
    consumer.subscribe(["orders"])
    while True:
        order = consumer.poll(1)
        if order is not None and order.error() is None:
            producer.produce("bills", order.value())
            producer.flush()


def with_kafka_python() -> None:
    from kafka import KafkaConsumer, KafkaProducer

    producer = KafkaProducer(bootstrap_servers=servers.split(","))
    for order in KafkaConsumer("orders", bootstrap_servers=servers.split(","), group_id="billing"):
        producer.send("bills", order.value).get()


async def with_aiokafka() -> None:
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

    async with (
        AIOKafkaProducer(bootstrap_servers=servers.split(",")) as producer,
        AIOKafkaConsumer("orders", bootstrap_servers=servers.split(","), group_id="billing") as consumer,
    ):
        async for order in consumer:
            await producer.send_and_wait("bills", order.value)


async def with_faststream() -> None:
    from faststream import FastStream
    from faststream.kafka import KafkaBroker

    broker = KafkaBroker(servers.split(","))

    @broker.subscriber("orders", group_id="billing")
    @broker.publisher("bills")
    async def bill(order: str) -> str:
        return order

    await FastStream(broker).run()


started = globals()["with_" + library.replace("-", "_")]()
if started is not None:
    asyncio.run(started)

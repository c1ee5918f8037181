"""Sends orders with an idempotent producer. After a failure, `keep` tries three times more, and `renew` takes a new producer."""
import asyncio
import os
import sys

from aiokafka import AIOKafkaProducer
from aiokafka.errors import KafkaError


async def start():
    while True:
        producer = AIOKafkaProducer(
            bootstrap_servers=os.environ["KAFKA_BROKERS"], enable_idempotence=True, request_timeout_ms=15_000
        )
        try:
            await producer.start()
            return producer
        except KafkaError:
            await producer.stop()
            await asyncio.sleep(0.2)


async def main(renews):
    producer = await start()
    for number in range(20):
        for _ in range(1_000 if renews else 4):
            try:
                await producer.send_and_wait("orders", f"order {number}".encode())
                break
            except KafkaError as error:
                print(number, repr(error), flush=True)
                if renews:
                    await producer.stop()
                    producer = await start()
    await producer.stop()


asyncio.run(main(sys.argv[1] == "renew"))

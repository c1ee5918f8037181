"""Services of FastStream and Quix Streams that write to PostgreSQL. The first argument selects one, and the second is `bug` or `twin`."""
import asyncio
import json
import os
import sys
import time

import psycopg2

SERVICE, VARIANT = sys.argv[1:]
HAS_BUG = VARIANT == "bug"
BROKERS = os.environ["KAFKA_BROKERS"]
connection = None


def orders_in(value, partition, offset):
    with open(os.environ["SERVICE_LOG"], "a") as log:
        log.write(json.dumps({"atMs": time.time() * 1000, "got": f"{partition} {offset}"}) + "\n")
    try:
        return [json.loads(value or "")]
    except ValueError as error:
        print(error)
        return []


def store(orders):
    global connection
    try:
        connection = connection or psycopg2.connect(os.environ["DATABASE_URL"])
        with connection, connection.cursor() as cursor:
            cursor.executemany("insert into results values (%(id)s, %(amount)s) on conflict do nothing", orders)
    except psycopg2.Error:
        connection = None
        raise


def insist(orders):
    while True:
        try:
            return store(orders)
        except psycopg2.Error as error:
            print(f"retrying: {error}")
            time.sleep(0.3)


def faststream(policy, write):
    from faststream import AckPolicy, FastStream
    from faststream.kafka import KafkaBroker, KafkaMessage

    broker = KafkaBroker(BROKERS, logger=None)

    async def raw(message):
        return message.body

    @broker.subscriber("orders", group_id="rows", auto_offset_reset="earliest", ack_policy=AckPolicy[policy], decoder=raw)
    async def handle(message: KafkaMessage):
        await asyncio.to_thread(write, orders_in(message.raw_message.value, message.raw_message.partition, message.raw_message.offset))

    asyncio.run(FastStream(broker).run())


def raising():
    """Lets a failed write raise, and expects that the record comes again."""
    faststream("REJECT_ON_ERROR", store if HAS_BUG else insist)


def automatic():
    """Repeats a failed write for ever, but keeps the automatic commits."""
    faststream("ACK_FIRST" if HAS_BUG else "ACK", insist)


def sinking():
    """Has a sink that logs a failed flush, so that the checkpoint is committed."""
    from quixstreams import Application
    from quixstreams.sinks import BatchingSink

    class Rows(BatchingSink):
        def write(self, batch):
            orders = [order for item in batch for order in orders_in(item.value, batch.partition, item.offset)]
            try:
                (store if HAS_BUG else insist)(orders)
            except psycopg2.Error as error:
                print(f"flush failed: {error}")

    app = Application(broker_address=BROKERS, consumer_group="rows", auto_offset_reset="earliest", commit_interval=1.0, loglevel="WARNING")
    app.dataframe(app.topic("orders", value_deserializer="bytes")).sink(Rows())
    app.run()


globals()[SERVICE]()

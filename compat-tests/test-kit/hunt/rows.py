"""Services of kafka-python that write a row to PostgreSQL for each order. The first argument selects one, and the second is `bug` or `twin`."""
import json
import os
import sys
import time

import psycopg2
from kafka import KafkaConsumer
from kafka.errors import KafkaError

SERVICE, VARIANT = sys.argv[1:]
HAS_BUG = VARIANT == "bug"
INSERT = "insert into results values (%(id)s, %(amount)s) on conflict do nothing"
MARK = "insert into seen values (%(partition)s, %(offset)s) on conflict do nothing"
connection = None


def transaction(work):
    global connection
    try:
        connection = connection or psycopg2.connect(os.environ["DATABASE_URL"])
        with connection, connection.cursor() as cursor:
            return work(cursor)
    except psycopg2.Error:
        connection = None
        raise


def insist(work):
    while True:
        try:
            return work()
        except psycopg2.Error as error:
            print(f"retrying: {error}")
            time.sleep(0.3)


def marking(orders):
    """Marks an event as processed in one transaction, and processes it in the next."""

    def is_new(cursor, order):
        cursor.execute(MARK, order)
        return cursor.rowcount == 1

    def process(order):
        if not HAS_BUG:
            transaction(lambda cursor: is_new(cursor, order) and cursor.execute(INSERT, order))
        elif transaction(lambda cursor: is_new(cursor, order)):
            transaction(lambda cursor: cursor.execute(INSERT, order))

    for order in orders:
        insist(lambda: process(order))


buffer = []


def clearing(orders):
    """Empties its buffer, whether or not the write has succeeded."""
    buffer.extend(orders)
    flush = lambda: transaction(lambda cursor: cursor.executemany(INSERT, buffer))
    try:
        flush() if HAS_BUG else insist(flush)
    except psycopg2.Error as error:
        print(f"flush failed: {error}")
    buffer.clear()


def orders_in(records):
    for record in records:
        try:
            yield {**json.loads(record.value or ""), "partition": record.partition, "offset": record.offset}
        except ValueError as error:
            print(error)


consumer = KafkaConsumer(
    "orders", bootstrap_servers=os.environ["KAFKA_BROKERS"], group_id="rows", auto_offset_reset="earliest", enable_auto_commit=False, heartbeat_interval_ms=500
)
while True:
    try:
        batches = consumer.poll(timeout_ms=1000).values()
        for batch in batches:
            globals()[SERVICE](orders_in(batch))
        if batches:
            consumer.commit()
    except KafkaError as error:
        print(error)

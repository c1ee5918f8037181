"""Services that write to PostgreSQL. The first argument selects one, and the second is `bug` or `twin`."""
import json
import os
import sys
import time

import psycopg2
from confluent_kafka import Consumer, KafkaException

import formats

SERVICE, VARIANT = sys.argv[1:]
HAS_BUG = VARIANT == "bug"
ADD = "insert into results values (%(account)s, %(amount)s) on conflict (name) do update set amount = results.amount + excluded.amount"
MARK = "insert into seen values (%(partition)s, %(offset)s) on conflict do nothing"

consumer = Consumer(
    {
        "bootstrap.servers": os.environ["KAFKA_BROKERS"],
        "group.id": "accounts",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "heartbeat.interval.ms": 1000,
    }
)
connection = None


def transaction(work, *arguments):
    global connection
    try:
        connection = connection or psycopg2.connect(os.environ["DATABASE_URL"])
        with connection, connection.cursor() as cursor:
            work(cursor, *arguments)
    except psycopg2.Error:
        connection = None
        raise


def succeeds(work, *arguments):
    try:
        transaction(work, *arguments)
        return True
    except psycopg2.Error as error:
        print(error, flush=True)
        return False


def insist(work, *arguments):
    while not succeeds(work, *arguments):
        time.sleep(0.3)


def parse(message):
    order = formats.read(message.value())
    if order is None:
        raise ValueError("the record has no value")
    return {**order, "partition": message.partition(), "offset": message.offset()}


def orders_in(messages):
    for message in messages:
        try:
            yield parse(message)
        except ValueError as error:
            print(error, flush=True)


def insert(cursor, order):
    cursor.execute("insert into results values (%(id)s, %(amount)s) on conflict do nothing", order)


def logging(messages):
    """Logs a failed write, and commits."""
    for order in orders_in(messages):
        (succeeds if HAS_BUG else insist)(insert, order)


def retrying(messages):
    """Discards a record after three tries."""
    for order in orders_in(messages):
        tries = 0
        while not succeeds(insert, order) and not (HAS_BUG and tries == 2):
            tries += 1
            time.sleep(0.25)


queue = []


def queueing(messages):
    """Keeps the failed writes in memory and repeats them for ever, but commits meanwhile."""
    queue.extend(orders_in(messages))
    while queue and succeeds(insert, queue[0]):
        queue.pop(0)
    return bool(queue) and not HAS_BUG


def summing(messages):
    """Adds the amount of a record again when it gets the record again."""

    def add(cursor, order):
        cursor.execute(MARK, order)
        if HAS_BUG or cursor.rowcount == 1:
            cursor.execute(ADD, order)

    for order in orders_in(messages):
        insist(add, order)


def buffering(messages):
    """Appends the records to its buffer again before each retry."""

    def flush(cursor, buffer):
        cursor.execute("lock seen; select part, max(position) from seen group by part")
        done = dict(cursor.fetchall())
        new = [order for order in buffer if order["offset"] > done.get(order["partition"], -1)]
        cursor.executemany(f"{ADD}; {MARK}", new)

    orders = list(orders_in(messages))
    buffer = list(orders)
    while buffer and not succeeds(flush, buffer):
        buffer += orders if HAS_BUG else []
        time.sleep(0.5)


def replacing(messages):
    """Stores the last amount of each account, whichever instance has written the row."""
    upsert = "insert into results values (%(account)s, %(amount)s, %(offset)s) on conflict (name) do update set amount = excluded.amount, position = excluded.position"
    guard = "" if HAS_BUG else " where results.position < excluded.position"
    for order in orders_in(messages):
        insist(lambda cursor, each: cursor.execute(upsert + guard, each), order)


def looping(messages):
    """Leaves the loop over a batch at the first error."""
    try:
        for order in map(parse, messages) if HAS_BUG else orders_in(messages):
            insist(insert, order)
    except ValueError as error:
        print(error, flush=True)


def dying(messages):
    """Ends its consumer at a broken connection, while the process stays up."""
    for order in orders_in(messages):
        if not HAS_BUG:
            insist(insert, order)
        elif not succeeds(insert, order):
            consumer.close()
            time.sleep(3600)


due = None
repeated = set()


def postponing(messages):
    """Has no bug. Keeps a failed write in a file and commits, and repeats the file 15 s after the database is back."""
    global due
    for order in orders_in(messages):
        if not succeeds(insert, order):
            with open(os.environ["STATE"], "a") as spool:
                print(json.dumps(order), file=spool)
    with open(os.environ["STATE"]) as spool:
        orders = [json.loads(line) for line in spool if line not in repeated]
    if orders and due is None and succeeds(lambda cursor: cursor.execute("select 1")):
        due = time.time() + 15
    if due is not None and time.time() > due:
        for order in orders:
            insist(insert, order)
            repeated.add(json.dumps(order) + "\n")
        due = None


handle = globals()[SERVICE]
consumer.subscribe(["orders"])
has_uncommitted = False
while True:
    batch = [message for message in consumer.consume(100, 0.2) if not message.error()]
    has_uncommitted = has_uncommitted or bool(batch)
    is_waiting = handle(batch)
    if has_uncommitted and not is_waiting:
        try:
            consumer.commit(asynchronous=False)
        except KafkaException as error:
            print(error, flush=True)
        has_uncommitted = False

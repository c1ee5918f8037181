"""The applications of pairs.ts with librdkafka. worker.ts describes the input and the output."""
import os
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

ORDERS = range(12)
LAST = ORDERS[-1]
# Applications with a buffer write it after this many orders.
BULK = 4
REBALANCING = {
    KafkaError.UNKNOWN_MEMBER_ID,
    KafkaError.ILLEGAL_GENERATION,
    KafkaError.REBALANCE_IN_PROGRESS,
    KafkaError.STALE_MEMBER_EPOCH,
    KafkaError._ASSIGNMENT_LOST,
}


class Job:
    def __init__(self, name, version, servers, protocol):
        self.name = name
        self.has_mistake = version == "mistake"
        self.config = {"bootstrap.servers": servers, "client.id": name, "log_level": 0}
        self.protocol = protocol
        self.database = []
        self.consumer = None

    def position(self, offset):
        return TopicPartition(f"{self.name}-orders", 0, offset)

    def commit(self, offset):
        """Returns False if the group is rebalancing. The next commit makes up for one that fails for another reason."""
        try:
            self.consumer.commit(offsets=[self.position(offset)], asynchronous=False)
        except KafkaException as error:
            return error.args[0].code() not in REBALANCING
        return True

    def consume(self, on_order, on_revoked=lambda: None, is_done=None):
        self.consumer = Consumer({
            **self.config,
            "group.id": self.name,
            "group.protocol": self.protocol,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
        })
        self.consumer.subscribe([f"{self.name}-orders"], on_revoke=lambda *_: on_revoked())
        try:
            while not (is_done() if is_done else LAST in self.database):
                record = self.consumer.poll(1)
                if record is None:
                    continue
                if record.error():
                    raise KafkaException(record.error())
                on_order(record.offset())
        finally:
            self.consumer.close()

    def producer(self, config):
        return Producer({**self.config, **config})

    def send_and_wait(self, producer, topic, order):
        results = []
        producer.produce(f"{self.name}-{topic}", str(order), on_delivery=lambda error, _: results.append(error))
        while not results:
            producer.poll(1)
        if results[0]:
            raise KafkaException(results[0])


def archive(job):
    """Writes orders in bulk. The mistake: it commits orders that are only in the buffer."""
    buffer = []

    def on_order(order):
        if job.has_mistake and not job.commit(order + 1):
            return
        buffer.append(order)
        if order % BULK == BULK - 1:
            job.database += buffer
            buffer.clear()
            if not job.has_mistake:
                job.commit(order + 1)

    job.consume(on_order, buffer.clear)


def billing(job):
    """Bills each order. The mistake: it does not look whether it has billed the order before."""

    def on_order(order):
        if job.has_mistake or order not in job.database:
            job.database.append(order)
        job.commit(order + 1)

    job.consume(on_order)


def checkout(job):
    """Sends a receipt for each order. The mistake: the producer is not idempotent."""
    producer = job.producer({"enable.idempotence": not job.has_mistake})
    for order in ORDERS:
        job.send_and_wait(producer, "receipts", order)


def report(job):
    """Writes new orders in bulk, and commits what it has written. The mistake: its buffer outlasts a revocation."""
    buffer = []

    def on_order(order):
        if order not in job.database:
            buffer.append(order)
        if order % BULK == BULK - 1:
            job.database += buffer
            buffer.clear()
        job.commit(buffer[0] if buffer else order + 1)

    job.consume(on_order, lambda: job.has_mistake or buffer.clear())


def export(job):
    """Short processes send a receipt and an audit record for each order. The mistake: they wait only for the latter."""
    for first in ORDERS[::BULK]:
        producer = job.producer({"enable.idempotence": True})
        for order in range(first, first + BULK):
            if job.has_mistake:
                producer.produce(f"{job.name}-receipts", str(order))
            else:
                job.send_and_wait(producer, "receipts", order)
            job.send_and_wait(producer, "audit", order)
        # As the exit of a process does.
        producer.purge()


def repeated(call, *args):
    """Repeats a call of a transaction as librdkafka's manual demands."""
    while True:
        try:
            return call(*args)
        except KafkaException as error:
            if not error.args[0].retriable():
                raise


def copy(job):
    """Copies each order in a transaction. The mistake: it commits the offset after the transaction."""
    producer = job.producer({"transactional.id": job.name})
    repeated(producer.init_transactions)
    copied = []

    def on_order(order):
        producer.begin_transaction()
        try:
            producer.produce(f"{job.name}-receipts", str(order))
            if not job.has_mistake:
                group = job.consumer.consumer_group_metadata()
                repeated(producer.send_offsets_to_transaction, [job.position(order + 1)], group)
            repeated(producer.commit_transaction)
        except KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
            repeated(producer.abort_transaction)
            job.consumer.seek(job.position(order))
            time.sleep(0.5)
            return
        copied.append(order)
        if job.has_mistake:
            job.commit(order + 1)

    job.consume(on_order, is_done=lambda: LAST in copied)


APPLICATIONS = {each.__name__: each for each in (archive, billing, checkout, report, export, copy)}


def run(name, application, *options):
    job = Job(name, *options)
    try:
        APPLICATIONS[application](job)
        result = "ended " + ",".join(map(str, job.database))
    except Exception as error:
        result = f"failed {error!r}"
    os.write(1, f"{name} {result}\n".encode())


for line in sys.stdin:
    threading.Thread(target=run, args=line.split(), daemon=True).start()
os._exit(0)

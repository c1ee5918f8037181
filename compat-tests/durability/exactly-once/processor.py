"""Reads records, processes them and writes the results in transactions with confluent-kafka, until it is killed. Aborts every
20th transaction and reads its records again. Prints "committed N" after each committed one. Arguments: address, input topic,
output topic, group, transactional id, records per transaction."""

import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

address, source, target, group, transactional_id, size = sys.argv[1:]
# Without re-bootstrapping: librdkafka would remove the only broker, and then wait forever for the transaction coordinator.
common = {"bootstrap.servers": address, "reconnect.backoff.max.ms": 200, "metadata.recovery.strategy": "none"}
consumer = Consumer(
    common
    | {
        "group.id": group,
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
        "session.timeout.ms": 6000,
        "heartbeat.interval.ms": 500,
    }
)
producer = Producer(
    common
    | {
        "transactional.id": transactional_id,
        "transaction.timeout.ms": 10000,
        "linger.ms": 0,
    }
)


def rewind(records):
    """
    Moves the consumer back to the committed offsets, so that it reads the records of the aborted transaction again. Seeks only in
    the partitions of these records: while librdkafka (2.16) is looking up the first offset of a partition, a timer is active that
    would later undo the seek.
    """
    read = {(record.topic(), record.partition()) for record in records}
    owned = [partition for partition in consumer.assignment() if (partition.topic, partition.partition) in read]
    for partition in consumer.committed(owned, 20) if owned else []:
        consumer.seek(TopicPartition(partition.topic, partition.partition, max(partition.offset, 0)))


def with_retries(call, *args):
    """Repeats the call as long as its error is retriable."""
    while True:
        try:
            return call(*args)
        except KafkaException as failed:
            if not failed.args[0].retriable():
                raise


def main():
    with_retries(producer.init_transactions, 60)
    consumer.subscribe([source])
    committed = attempts = 0
    while True:
        records = [record for record in consumer.consume(int(size), 0.2) if record.error() is None]
        if not records:
            continue
        producer.begin_transaction()
        attempts += 1
        try:
            for record in records:
                producer.produce(target, b"processed " + record.value(), record.key())
            if attempts % 20 == 0:
                # Without a record at the broker, the client would end the previous transaction instead, and the broker refuses that.
                producer.flush()
                with_retries(producer.abort_transaction, 60)
                rewind(records)
                continue
            positions = consumer.position(consumer.assignment())
            with_retries(producer.send_offsets_to_transaction, positions, consumer.consumer_group_metadata(), 60)
            with_retries(producer.commit_transaction, 60)
            committed += 1
            print("committed", committed, flush=True)
        except KafkaException as failed:
            if not failed.args[0].txn_requires_abort():
                raise
            print("aborting:", failed, flush=True)
            with_retries(producer.abort_transaction, 60)
            rewind(records)


main()

"""Arguments: librdkafka.conf, and the actions of source.ts. Prints how each has ended, in their order."""

import os
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

# For actions that end in a timeout on some clusters, and for the others.
WAIT_S = 20
LONG_WAIT_S = 90
COMMON = dict(line.split("=", 1) for line in Path(sys.argv[1]).read_text().splitlines()) | {"log_level": 0}
# Clients are not closed, because that takes seconds.
clients = []


def kept(kind, config):
    clients.append(client := kind(COMMON | config))
    return client


def produce(topic, size, shift, key):
    retries = 100 if topic.endswith("missing") else 0
    producer = kept(Producer, {"retries": retries, "topic.metadata.propagation.max.ms": WAIT_S * 750})
    stamp = int(time.time() * 1000) + int(shift)
    reports = []
    value = random.Random(1).randbytes(int(size))
    producer.produce(topic, value, b"k" if key == "key" else None, timestamp=stamp, on_delivery=lambda *report: reports.append(report))
    producer.flush(LONG_WAIT_S)
    [(error, message)] = reports
    if error:
        raise KafkaException(error)
    return "with its time" if message.timestamp()[1] == stamp else "with the broker's time"


def create(topic, replicas):
    return kept(AdminClient, {}).create_topics([NewTopic(topic, -1, int(replicas))])[topic].result()


def delete(topic):
    return kept(AdminClient, {}).delete_topics([topic])[topic].result()


def join(group, protocol, session):
    timing = {"session.timeout.ms": session, "max.poll.interval.ms": 900_000} if protocol == "classic" else {}
    consumer = kept(Consumer, {"group.id": group, "group.protocol": protocol} | timing)
    consumer.subscribe(["own.orders"])
    end = time.monotonic() + (LONG_WAIT_S if protocol == "classic" else WAIT_S)
    while time.monotonic() < end and not consumer.assignment():
        if (message := consumer.poll(0.2)) is not None and message.error():
            raise KafkaException(message.error())
    return "assigned" if consumer.assignment() else "never assigned"


def commit(group, size):
    offset = TopicPartition("own.orders", 0, 0, "m" * int(size))
    consumer = kept(Consumer, {"group.id": group, "session.timeout.ms": WAIT_S * 1000})
    # The client does not repeat a commit while the coordinator loads.
    for _ in range(LONG_WAIT_S):
        try:
            return [each.error for each in consumer.commit(offsets=[offset], asynchronous=False)]
        except KafkaException as error:
            if "COORD" not in error.args[0].name():
                raise
            time.sleep(1)
    raise TimeoutError(group)


def transact(name, timeout):
    return kept(Producer, {"transactional.id": name, "transaction.timeout.ms": timeout}).init_transactions(WAIT_S)


def sign(mechanism):
    errors = []
    producer = kept(Producer, {"sasl.mechanism": mechanism, "error_cb": errors.append})
    for _ in range(LONG_WAIT_S):
        try:
            return len(producer.list_topics("own.orders", timeout=1).topics)
        except KafkaException:
            producer.poll(0)
            if any(each.code() == KafkaError._AUTHENTICATION for each in errors):
                break
    raise KafkaException(errors[0])


def ending(action):
    verb, *words = action.split(" ")
    try:
        return f"ok {globals()[verb](*words)}"
    except KafkaException as error:
        return error.args[0].name()


# With all actions at once, sign-ins time out on a busy machine.
for each in ThreadPoolExecutor(8).map(ending, sys.argv[2:]):
    print("ended", each, flush=True)
os._exit(0)

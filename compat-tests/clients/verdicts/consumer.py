"""Arguments: bootstrap servers, and the name of the topic and the group. All else has its default."""

import sys
import threading

from confluent_kafka import Consumer

servers, name = sys.argv[1:]
consumer = Consumer({"bootstrap.servers": servers, "group.id": name})
consumer.subscribe([name])
while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    if record.value() == b"crash":
        raise RuntimeError("crash")
    if record.value() == b"hang":
        threading.Event().wait()

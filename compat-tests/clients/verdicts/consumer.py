"""Arguments: bootstrap servers, and the name of the topic and the group. All else has its default, except in a crash loop."""

import sys
import threading

from confluent_kafka import Consumer

servers, name = sys.argv[1:]
# By default, poll stores a record's offset. An auto commit before the process exits would skip the record, and end the crash loop.
offset_store = {"enable.auto.offset.store": False} if name.endswith("-crashing") else {}
consumer = Consumer({"bootstrap.servers": servers, "group.id": name} | offset_store)
consumer.subscribe([name])
while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    if record.value() == b"crash":
        raise RuntimeError("crash")
    if record.value() == b"hang":
        threading.Event().wait()

"""Sends events with an idempotent producer. The argument is max.in.flight."""
import os
import sys
import time

from confluent_kafka import Producer

producer = Producer(
    {
        "bootstrap.servers": os.environ["KAFKA_BROKERS"],
        "enable.idempotence": True,
        "max.in.flight": int(sys.argv[1]),
        "linger.ms": 0,
        "retry.backoff.ms": 10,
        "retry.backoff.max.ms": 50,
    }
)
producer.list_topics("events")
for number in range(120):
    producer.produce("events", f"event {number}", partition=number % 3)
    time.sleep(0.02)
sys.exit(producer.flush())

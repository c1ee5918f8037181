"""Arguments: bootstrap servers, and one actor each, as main.ts describes them."""

import os
import sys
import threading

from confluent_kafka import Consumer, Producer

servers, *actors = sys.argv[1:]


def act(role: str, user: str, password: str, topic: str, option: str) -> None:
    config: dict[str, str | int] = {
        "bootstrap.servers": servers,
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "PLAIN",
        "sasl.username": user,
        "sasl.password": password,
    }
    if role == "consume":
        config |= {"group.id": user, "auto.offset.reset": "latest" if option == "latest" else "earliest"}
        consumer = Consumer(config | ({"session.timeout.ms": 4000} if option == "session" else {}))
        consumer.subscribe([topic])
        while True:
            consumer.poll(1)
    producer = Producer(config | ({"transactional.id": user} if option == "transaction" else {}))
    if option == "transaction":
        producer.init_transactions()
        producer.begin_transaction()
    producer.produce(topic, os.urandom(5000 if option == "large" else 5))
    producer.flush()
    if option == "transaction":
        producer.commit_transaction()


for actor in actors:
    threading.Thread(target=act, args=actor.split(",")).start()

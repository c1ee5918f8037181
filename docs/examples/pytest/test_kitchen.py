import threading

import pytest
from confluent_kafka import Consumer


def run_kitchen(servers, cook, stopped):
    consumer = Consumer({"bootstrap.servers": servers, "group.id": "kitchen"})
    consumer.subscribe(["orders"])
    while not stopped.is_set():
        message = consumer.poll(0.1)
        if message is not None and not message.error():
            cook(message.value().decode())
    consumer.close()


@pytest.mark.ottla(topics=["orders"])
def test_the_kitchen_cooks_each_order(ottla):
    cooked, stopped = [], threading.Event()
    kitchen = threading.Thread(target=run_kitchen, args=(ottla.bootstrap_servers, cooked.append, stopped))
    kitchen.start()
    try:
        ottla.wait_for_group("kitchen")
        ottla.produce("orders", "coffee", "tea")
        ottla.wait_for_zero_lag("kitchen")
    finally:
        stopped.set()
        kitchen.join()

    assert cooked == ["coffee", "tea"]

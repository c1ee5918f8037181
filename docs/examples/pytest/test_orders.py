from confluent_kafka import Consumer, Producer


def test_an_order_is_published(ottla):
    producer = Producer({"bootstrap.servers": ottla.bootstrap_servers})
    producer.produce("orders", key="1", value='{"drink": "coffee"}')
    producer.flush()
    ottla.wait_for_records("orders", {"key": "1", "value": {"drink": "coffee"}})


def test_the_kitchen_reads_all_orders(ottla):
    ottla.produce("orders", "coffee", "tea")
    consumer = Consumer(
        {"bootstrap.servers": ottla.bootstrap_servers, "group.id": "kitchen", "auto.offset.reset": "earliest"}
    )
    consumer.subscribe(["orders"])
    messages = consumer.consume(2, timeout=20)
    consumer.close()  # commits the offsets
    assert [message.value() for message in messages] == [b"coffee", b"tea"]
    ottla.wait_for_zero_lag("kitchen")

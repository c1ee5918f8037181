from confluent_kafka import Producer


def test_an_order_is_published(ottla):
    producer = Producer({"bootstrap.servers": ottla.bootstrap_servers})
    producer.produce("orders", key="1", value='{"drink": "coffee"}')
    producer.flush()

    ottla.wait_for_records("orders", {"key": "1", "value": {"drink": "coffee"}})

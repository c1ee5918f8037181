"""A test attaches to a broker that another process has started."""

import pytest
from confluent_kafka import Consumer

import ottla


def test_an_attached_test_controls_the_broker_and_leaves_it_running(monkeypatch: pytest.MonkeyPatch) -> None:
    with ottla.start() as own:
        monkeypatch.setenv("OTTLA_CONTROL_URL", f"http://127.0.0.1:{own._control.port}")
        with ottla.attach() as attached:
            assert attached.bootstrap_servers == own.bootstrap_servers
            attached.produce("orders", "coffee")
            attached.wait_for_records("orders", "coffee")
        assert [record.value for record in own.records("orders")] == ["coffee"]


def test_attaching_without_an_address_says_what_to_do(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("OTTLA_CONTROL_URL", raising=False)
    with pytest.raises(ottla.OttlaError, match="ottla run -- COMMAND"):
        ottla.attach()


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_record_after_wait_for_group_reaches_a_consumer_that_begins_at_the_end(protocol: str) -> None:
    with ottla.start() as broker:
        broker.create_topics("orders")
        broker.add_fault(api="ListOffsets", delay="300 ms")
        consumer = Consumer({**broker.client_config, "group.id": "kitchen", "group.protocol": protocol})
        try:
            consumer.subscribe(["orders"])
            while not consumer.assignment():
                consumer.poll(0.01)
            broker.wait_for_group("kitchen", timeout="30 s")
            broker.produce("orders", "coffee")
            message = consumer.poll(30)
            assert message is not None
            assert message.value() == b"coffee"
        finally:
            consumer.close()

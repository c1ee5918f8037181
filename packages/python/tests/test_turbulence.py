import pytest
from confluent_kafka import Producer

from ottla import Broker


def send_three(broker: Broker) -> int:
    """Returns the number of stored records."""
    producer = Producer({**broker.client_config, "client.id": "shop", "log_level": 0})
    for value in ("coffee", "tea", "cake"):
        producer.produce("orders", value)
        assert producer.flush(60) == 0
    return len(broker.records("orders"))


@pytest.mark.ottla(turbulence=9)
def test_turbulence_doubles_a_record_and_so_do_its_rules(ottla: Broker) -> None:
    assert send_three(ottla) == 4
    done = ottla.stop_turbulence()
    assert done.seed == 9
    assert {"api": "Produce", "client_id": "shop", "call": 2, "close": "after"} in done.faults
    ottla.clear()
    assert ottla.start_turbulence(0) == ottla.stop_turbulence().seed == 0
    for rule in done.faults:
        ottla.add_fault(**rule)
    assert send_three(ottla) == 4

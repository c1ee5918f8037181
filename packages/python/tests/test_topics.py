import pytest
from confluent_kafka.admin import AdminClient

from ottla import Broker, ConditionError, Topic, start


def partitions_of(broker: Broker) -> dict[str, int]:
    topics = AdminClient(broker.client_config).list_topics(timeout=60).topics
    return {name: len(topic.partitions) for name, topic in topics.items()}


def test_a_broker_starts_with_topics_and_returns_to_them() -> None:
    with start(topics=["orders", Topic("bills", partitions=3, config={"retention.ms": 1000})]) as broker:
        broker.create_topics("later")
        broker.reset()
        assert partitions_of(broker) == {"orders": 1, "bills": 3}


@pytest.mark.ottla(topics=["orders"])
@pytest.mark.ottla(topics=["bills", "orders"])
def test_the_topics_of_markers_add_up(ottla: Broker) -> None:
    assert partitions_of(ottla) == {"orders": 1, "bills": 1}


def test_a_failed_wait_has_the_line_to_add(ottla: Broker) -> None:
    with pytest.raises(ConditionError, match=r"""start\(topics=\["bills"\]\)"""):
        ottla.wait_for_records("bills", timeout="0 s")


def test_one_name_is_no_list_of_topics() -> None:
    with pytest.raises(TypeError, match="topics must be a list"):
        start(topics="orders")

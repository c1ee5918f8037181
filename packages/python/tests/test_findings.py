import pytest
from confluent_kafka import Producer

from ottla import Broker, OttlaError, Topic


def write(broker: Broker, client_id: str, settings: dict[str, str]) -> None:
    producer = Producer({"bootstrap.servers": broker.bootstrap_servers, "client.id": client_id, **settings})
    for number in range(20):
        producer.produce("orders", "coffee", f"customer-{number}")
    assert producer.flush(60) == 0


def test_the_default_partitioner_of_librdkafka_differs_from_that_of_java(ottla: Broker) -> None:
    ottla.create_topics(Topic("orders", partitions=7))
    for client_id in ("shop", "other-shop"):
        write(ottla, client_id, {"partitioner": "murmur2_random"})
    ottla.assert_no_findings()
    write(ottla, "old-shop", {})
    [finding] = ottla.findings()
    assert (finding.kind, finding.severity, finding.client_id) == ("key-in-several-partitions", "error", "old-shop")
    assert (finding.topic, len(finding.offsets), finding.requests[0].api) == ("orders", 2, "Produce")
    with pytest.raises(AssertionError, match="partitioner=murmur2_random"):
        ottla.assert_no_findings(allow=["unsafe-acks"])
    ottla.assert_no_findings(allow="key-in-several-partitions")
    with pytest.raises(OttlaError):
        ottla.findings(allow=["key-in-several"])

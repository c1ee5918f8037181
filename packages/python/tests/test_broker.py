import json
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener

import pytest
from confluent_kafka import Consumer, Producer

from ottla import Broker, ConditionError, OttlaError, ProducedRecord, Topic, start

LONG = timedelta(seconds=60)


def values(broker: Broker) -> list[str | None]:
    return [record.value for record in broker.records("orders")]


@pytest.mark.parametrize("value", ["coffee", "tea"])
def test_each_test_gets_an_empty_broker(ottla: Broker, value: str) -> None:
    assert ottla.produce("orders", value) == [ProducedRecord(partition=0, offset=0)]
    assert values(ottla) == [value]


def test_records_keep_their_bytes_digits_and_headers(ottla: Broker) -> None:
    time = datetime.now(UTC).replace(microsecond=0)
    ottla.create_topics(Topic("orders", partitions=2, config={"retention.ms": -1}))
    headers = [("a", "ö"), ("a", b"\xfe"), ("b", None)]
    ottla.produce(
        "orders", {"key": b"\xff", "value": {"id": 2**63 - 1}, "headers": headers, "partition": 1, "timestamp": time}
    )
    [record] = ottla.wait_for_records("orders", {"value": {"id": 2**63 - 1}})
    assert (record.key_bytes, record.partition, record.timestamp) == (b"\xff", 1, time.timestamp() * 1000)
    assert [header.value_bytes for header in record.header_list] == ["ö".encode(), b"\xfe", None]
    assert ottla.records("orders", {"value": {"id": 2**63 - 2}}) == []
    ottla.produce("copies", record, {"value": None})
    copy, tombstone = ottla.records("copies")
    assert (copy.key_bytes, copy.value, copy.header_list) == (record.key_bytes, record.value, record.header_list)
    assert tombstone.value is None


def test_a_false_condition_is_a_failed_assertion(ottla: Broker) -> None:
    ottla.produce("orders", "coffee", b"tea")
    ottla.wait_for_records("orders", ["tea", b"coffee"], ordered=False)
    with pytest.raises(ConditionError) as too_many:
        ottla.wait_for_records("orders", count=1, exact=True)
    assert too_many.value.code == "tooManyRecords"
    with pytest.raises(AssertionError, match="bills"):
        ottla.wait_for_topic("bills", timeout=timedelta(milliseconds=10))
    with pytest.raises(OttlaError, match="needs a cluster"):
        ottla.heal()


def test_snapshots_forks_and_time(ottla: Broker) -> None:
    ottla.produce("orders", "coffee")
    snapshot = ottla.snapshot()
    ottla.clear()
    with ottla.fork(snapshot) as fork:
        assert fork.bootstrap_servers != ottla.bootstrap_servers
        assert (values(fork), values(ottla)) == (["coffee"], [])
    ottla.restore(snapshot)
    ottla.remove_snapshot(snapshot)
    with pytest.raises(OttlaError, match="there is no snapshot"):
        ottla.restore(snapshot)
    assert values(ottla) == ["coffee"]
    assert ottla.advance_clock(timedelta(days=8)).ahead == timedelta(days=8)
    assert values(ottla) == []


def test_several_threads_can_stop_a_fork(ottla: Broker) -> None:
    fork = ottla.fork(ottla.snapshot())
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(Broker.stop, [fork] * 8))
    assert not fork.is_running


def test_faults_transactions_and_groups_of_a_client(ottla: Broker) -> None:
    ottla.add_fault(api="Metadata", answer=False)
    ottla.clear_faults()
    fault = ottla.add_fault(api=["Produce"], client_id="till", error="NOT_LEADER_OR_FOLLOWER", times=1)
    client = {"bootstrap.servers": ottla.bootstrap_servers, "client.id": "till"}
    producer = Producer({**client, "transactional.id": "till-1"})
    producer.init_transactions()
    producer.begin_transaction()
    producer.produce("orders", b"coffee")
    producer.commit_transaction()
    assert fault.wait() == 1
    fault.remove()
    assert ottla.wait_for_transaction("till-1", timeout=LONG) == "committed"
    assert "Produce" in [request.api for request in ottla.requests()]
    assert "EndTxn" in ottla.transcript()

    consumer = Consumer({**client, "group.id": "kitchen", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    assert len(consumer.consume(1, timeout=60)) == 1
    assert [member.client_id for member in ottla.wait_for_group("kitchen", members=1)] == ["till"]
    consumer.close()
    ottla.wait_for_zero_lag("kitchen", topics=["orders"], timeout=LONG)
    assert "till" in ottla.explain("kitchen")


@pytest.mark.ottla(brokers=3)
def test_a_cluster_survives_its_leader(ottla: Broker) -> None:
    ottla.produce("orders", "coffee")
    first = ottla.leader("orders").node_id
    assert ottla.kill_broker(first).state == "stopped"
    assert ottla.leader("orders", timeout=LONG).node_id != first
    assert ottla.restart_broker(first).state == "running"
    assert ottla.pause_broker(first).state == "paused"
    assert ottla.resume_broker(first).state == "running"
    ottla.cut(first, "controller")
    ottla.heal()
    ottla.wait_for_replicas(timeout=LONG)
    ottla.stop_broker(first)
    assert sorted(broker.state for broker in ottla.brokers()) == ["running", "running", "stopped"]
    assert values(ottla) == ["coffee"]


def test_options_of_the_start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("KAFKA_NUM_PARTITIONS", "of the application")
    contents = tmp_path / "kafka contents.json"
    contents.write_text(json.dumps({"records": {"orders": ["coffee"]}}))
    config = {"auto.create.topics.enable": False}
    data = tmp_path / "data"
    with start(contents=contents, config=config, schema_registry=True, proxy=True, data_dir=data) as broker:
        assert values(broker) == ["coffee"]
        with build_opener(ProxyHandler({})).open(f"{broker.proxy_url}/topics") as topics:
            assert "orders" in json.load(topics)
        body = json.dumps({"schema": '"long"'}).encode()
        url = f"{broker.schema_registry_url}/subjects/counts-value/versions"
        build_opener(ProxyHandler({})).open(Request(url, body, {"content-type": "application/json"})).close()
        broker.produce("counts", {"value": 7, "schema": True})
        assert [(record.decoded_value, record.schema_id) for record in broker.records("counts")] == [(7, 1)]
    with pytest.raises(OttlaError, match="may have stopped"):
        broker.reset()


def test_a_failed_start_names_the_cause() -> None:
    with pytest.raises(OttlaError, match=r"num\.partitions"):
        start(config={"num.partitions": "many"})

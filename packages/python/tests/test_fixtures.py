import socket
from pathlib import Path

import pytest
from confluent_kafka import Producer

from ottla import Broker


def test_a_marker_adds_options_and_gets_the_fixed_port_and_an_unused_folder(
    pytester: pytest.Pytester, tmp_path: Path
) -> None:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        options = {"port": probe.getsockname()[1], "data_dir": str(tmp_path), "config": {"num.partitions": 3}}
    pytester.makepyfile(f"""
        import pytest

        @pytest.fixture(scope="session")
        def ottla_options():
            return {options}

        marked = pytest.param(2, marks=pytest.mark.ottla(config={{"log.retention.ms": -1}}))

        @pytest.mark.parametrize("_", [1, marked, 3])
        def test_it(ottla, _):
            ottla.produce("orders", {{"value": "tea", "partition": 2}})
            assert len(ottla.records("orders")) == 1
    """)
    pytester.runpytest().assert_outcomes(passed=3)


def test_a_failed_test_shows_its_own_requests_and_an_idle_marker_gets_a_warning(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        import socket, pytest

        @pytest.mark.parametrize("client", ["a", "b"])
        def test_it(ottla, client):
            with socket.create_connection(ottla.bootstrap_servers.split(":")) as connection:
                connection.sendall(bytes([0, 0, 0, 11, 0, 18, 0, 0, 0, 0, 0, 1, 0, 1]) + client.encode())
                connection.recv(1)
            assert client == "a"

        @pytest.mark.ottla(brokers=3)
        def test_without_fixture():
            pass
    """)
    result = pytester.runpytest("-W", "default")
    result.stdout.fnmatch_lines(["*The last requests to localhost*", "* b → ApiVersions v0*", "*has no effect*"])
    result.stdout.no_fnmatch_line("* a → ApiVersions*")


def test_the_fixture_has_the_names_of_the_module(ottla: Broker) -> None:
    with pytest.raises(ottla.ConditionError):
        ottla.wait_for_topic("bills", timeout="1 ms")
    assert hasattr(ottla, "ProducedRecord")
    assert not hasattr(ottla, "wait_for_record")


@pytest.mark.ottla(security=True)
def test_a_client_signs_in_with_the_config_of_the_broker(ottla: Broker) -> None:
    producer = Producer(ottla.client_config)
    producer.produce("orders", b"coffee")
    assert producer.flush(60) == 0
    assert ottla.client_config["security.protocol"] == "SASL_SSL"
    assert [record.value for record in ottla.records("orders")] == ["coffee"]

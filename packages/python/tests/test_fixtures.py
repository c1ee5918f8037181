import socket
from pathlib import Path
from typing import Any

import pytest
from confluent_kafka import Producer

from ottla import Broker, OttlaError, OttlaWarning, start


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


def test_misspelt_names_and_an_ignored_marker_fail_their_own_tests(pytester: pytest.Pytester) -> None:
    pytester.makeini("[pytest]\nmarkers = ottla2(brokers): of another plug-in")
    pytester.makepyfile("""
        import pytest

        def test_topic(ottla):
            ottla.produce("orders", '"tea"')
            assert ottla.fork().records("orders", "tea") == []

        @pytest.mark.otla(brokers=3)
        def test_marker(ottla):
            pass

        @pytest.mark.ottla(brokers=3)
        def test_session(ottla_session):
            pass

        @pytest.mark.ottla2(brokers=3)
        @pytest.mark.otlp(port=4317)
        def test_right(ottla):
            assert ottla.records("orders") == []
    """)
    result = pytester.runpytest("-W", "ignore")
    result.assert_outcomes(passed=2, failed=1, errors=2)
    result.stdout.fnmatch_lines(["*a read of orders*", "*mark.otla is unknown*", "*cannot change ottla_session*"])
    pytester.makeconftest("import pytest\n@pytest.fixture\ndef otla_options(): return {}")
    pytester.runpytest("-W", "ignore", "-k", "right").stdout.fnmatch_lines(["E*no test uses the fixture otla_options*"])


def test_the_end_of_a_broker_checks_its_reads() -> None:
    broker = start()
    producer = Producer(broker.client_config)
    producer.produce("orders", "tea")
    producer.flush()
    with pytest.warns(OttlaWarning):
        broker.records("order")
    with pytest.raises(OttlaError, match="a read of order "), broker:
        pass
    assert not broker.is_running


def test_a_broker_that_is_never_stopped_fails_the_run(pytester: pytest.Pytester) -> None:
    script = pytester.makepyfile("""
        import ottla

        def test_it():
            broker = ottla.start()
            broker.produce("orders", '"tea"')
            assert broker.records("orders", "tea") == []

        if __name__ == "__main__":
            test_it()
    """)
    pytester.runpytest_subprocess("-W", "ignore").assert_outcomes(passed=1, errors=1)
    result = pytester.runpython(script)
    assert result.ret == 1
    result.stderr.fnmatch_lines(["ottla: a read of orders*"])


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("schema_registry", "no"),
        ("security", "false"),
        ("strict", "0"),
        ("remote_storage", "no"),
        ("brokers", True),
        ("controllers", 1.5),
        ("port", None),
        ("config", {"cleanup.policy": {"compact"}}),
        ("contents", {"topics": []}),
        ("release", True),
        ("data_dir", False),
        ("flags", "--strict"),
    ],
)
def test_an_option_of_another_type_is_refused(name: str, value: Any) -> None:
    with pytest.raises(TypeError, match=f"the option {name} must be"):
        start(**{name: value})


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


def test_a_contents_file_gives_the_brokers_and_the_sign_in(tmp_path: Path) -> None:
    file = tmp_path / "ottla.yaml"
    file.write_text("cluster: { brokers: 2, secure: true, port: 1 }")
    with start(contents=file) as broker:
        assert (len(broker.addresses), broker.client_config["security.protocol"]) == (2, "SASL_SSL")


def test_relative_contents_follow_the_working_directory(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        import json, pytest

        @pytest.fixture(params=["tea", "coffee"])
        def drink(request, tmp_path, monkeypatch):
            (tmp_path / "kafka.json").write_text(json.dumps({"records": {"orders": [request.param]}}))
            monkeypatch.chdir(tmp_path)
            return request.param

        @pytest.mark.ottla(contents="kafka.json")
        def test_it(drink, ottla):
            assert [record.value for record in ottla.records("orders")] == [drink]
    """)
    pytester.runpytest().assert_outcomes(passed=2)


def test_a_folder_that_was_not_reset_gets_a_warning(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        import pytest

        @pytest.mark.ottla(data_dir="data")
        @pytest.mark.parametrize("_", [1, 2])
        def test_it(ottla, _):
            ottla.stop()
    """)
    pytester.runpytest("-W", "default").stdout.fnmatch_lines(["*may have the data of an earlier test*"])

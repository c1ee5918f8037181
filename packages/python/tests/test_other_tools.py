"""The package beside the tools that suites already have."""

import socket

import pytest

BODY = """
    with start(topics=["orders"], security=True) as broker:
        broker.produce("orders", "coffee")
        assert [record.value for record in broker.records("orders")] == ["coffee"]
"""


def test_a_broker_works_where_sockets_http_or_files_are_replaced(pytester: pytest.Pytester) -> None:
    heads = {
        "httpretty": "import httpretty\n@httpretty.activate(allow_net_connect=False)\ndef test():",
        "mocket": "from mocket import mocketize\n@mocketize\ndef test():",
        "pook": "import pook\n@pook.on\ndef test():",
        "socket": "def test(socket_disabled):",
        "pyfakefs": "def test(fs):",
    }
    pytester.makepyfile(**{f"test_{name}": f"from ottla import start\n{head}{BODY}" for name, head in heads.items()})
    pytester.runpytest_subprocess(timeout=120).assert_outcomes(passed=len(heads))


def test_ottla_compose_serves_the_fixtures_of_pytest_docker(pytester: pytest.Pytester) -> None:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    pytester.mkdir("tests").joinpath("docker-compose.yml").write_text(f"""
        services:
          kafka:
            image: confluentinc/cp-kafka:7.8.0
            ports: ["{port}:9092"]
            environment:
              KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
              KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092
              KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:{port}
    """)
    pytester.makepyfile("""
        from confluent_kafka import Producer

        def test(docker_ip, docker_services):
            producer = Producer({"bootstrap.servers": f"{docker_ip}:{docker_services.port_for('kafka', 9092)}"})
            docker_services.wait_until_responsive(lambda: producer.list_topics(timeout=30).brokers, 30, 0.1)
    """)
    pytester.runpytest_subprocess("--ottla-compose", timeout=120).assert_outcomes(passed=1)

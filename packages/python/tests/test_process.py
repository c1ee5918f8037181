import gc
import socket
import subprocess
import sys
import sysconfig
import threading
import time
import warnings
import weakref
from datetime import timedelta
from importlib.metadata import version
from pathlib import Path

import pytest

from ottla import ConditionError, OttlaError, _control, _reuse, start


def is_open(address: str) -> bool:
    host, port = address.split(":")
    try:
        socket.create_connection((host, int(port))).close()
    except ConnectionError:
        return False
    return True


def test_the_command_has_the_version_of_the_package() -> None:
    command = Path(sysconfig.get_path("scripts"), "ottla")
    assert subprocess.check_output([command, "--version"], text=True).strip() == version("ottla")


def test_stop_waits_for_the_end_of_the_process() -> None:
    with start() as broker:
        assert is_open(broker.bootstrap_servers)
    assert not is_open(broker.bootstrap_servers)
    broker.stop()


def test_a_stopped_broker_and_its_forks_are_not_kept() -> None:
    brokers = _reuse.Brokers()
    with brokers.get({}) as broker:
        fork = broker.fork()
        fork.records("orders")
    kept = weakref.WeakSet([broker, fork])
    del broker, fork
    brokers.get({}).stop()
    gc.collect()
    assert list(kept) == []


def test_stop_fails_for_a_misspelt_fault() -> None:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        broker = start()
        broker.produce("orders", "tea")
        broker.add_fault(topic="ordrs", api="Produce", error="NOT_ENOUGH_REPLICAS")
        with pytest.raises(OttlaError, match="ordrs"):
            broker.stop()


def test_a_stopped_broker_does_not_control_the_next_one_on_its_port() -> None:
    old = start()
    old.stop()
    with start(flags=[f"--control=127.0.0.1:{old._control.port}"]), pytest.raises(OttlaError, match="stopped"):
        old.reset()


def test_the_snapshot_of_another_process_is_refused(tmp_path: Path) -> None:
    with start(data_dir=tmp_path / "one") as one, start(data_dir=tmp_path / "other") as other:
        other.snapshot()
        with pytest.raises(OttlaError, match="there is no snapshot"):
            other.restore(one.snapshot())


def test_a_call_fails_if_the_process_does_not_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_control, "_ANSWER_SECONDS", 0.01)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        control = _control.Control(silent.getsockname()[1], threading.Event())
        for timeout, limit in [(None, "0.01"), ("0.001m 20 ms", "0.09"), (timedelta(milliseconds=30), "0.04")]:
            with pytest.raises(OttlaError, match=f"has not answered /waitForTopic in {limit} s") as failure:
                control.call("waitForTopic", {"timeout": timeout})
            assert not isinstance(failure.value, ConditionError)


def test_the_broker_ends_when_the_tests_are_killed() -> None:
    program = "import ottla; broker = ottla.start(); print(broker.bootstrap_servers, flush=True); input()"
    with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as tests:
        assert tests.stdout is not None
        address = tests.stdout.readline().decode().strip()
        assert is_open(address)
        tests.kill()
    deadline = time.monotonic() + 60
    while is_open(address):
        assert time.monotonic() < deadline
        time.sleep(0.02)

import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from ottla import OttlaError, OttlaWarning, _shared, start

on_posix = pytest.mark.skipif(sys.platform == "win32", reason="needs signals and fork")


def shared_pid() -> int:
    assert _shared.keeper._shared is not None
    return _shared.keeper._shared.child.pid


def test_threads_get_their_own_brokers_from_one_process() -> None:
    def values(value: str) -> list[str | None]:
        with start() as broker:
            assert isinstance(broker._process._channel, _shared.Connection)
            broker.produce("orders", value)
            return [record.value for record in broker.records("orders")]

    with start(), ThreadPoolExecutor(3) as threads:
        before = shared_pid()
        assert list(threads.map(values, "abc")) == [["a"], ["b"], ["c"]]
        assert shared_pid() == before


def test_relative_paths_follow_the_working_directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "kafka.json").write_text('{"topics": ["menu"]}')
    with start() as first:
        monkeypatch.chdir(tmp_path)
        with start(contents="kafka.json") as second:
            second.wait_for_topic("menu")
        first.reset()


def test_a_stop_that_the_process_has_given_up_fails() -> None:
    broker = start()
    broker._process._lines.append("ottla: the broker has not stopped in 20000 ms; its ports may still be open\n")
    with pytest.raises(OttlaError, match="ports may still be open"):
        broker.stop()


@on_posix
def test_a_process_that_ends_or_hangs_is_replaced(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    # In another folder, so that the brokers of fixtures stay in their process.
    monkeypatch.chdir(tmp_path)
    killed = start()
    os.kill(shared_pid(), signal.SIGKILL)
    paused = start()
    os.kill(shared_pid(), signal.SIGSTOP)
    with monkeypatch.context() as patch, pytest.warns(OttlaWarning, match="was killed"), paused:
        patch.setattr(_shared, "STOP_SECONDS", 0.1)
    for broker in killed, paused:
        with pytest.raises(OttlaError, match="may have stopped"):
            broker.reset()
    killed.stop()
    with start() as broker:
        broker.reset()


@on_posix
def test_a_forked_copy_has_its_own_brokers_and_the_end_gives_no_warning() -> None:
    program = """
import os, ottla, sys, warnings
warnings.filterwarnings("ignore", ".*multi-threaded")
with ottla.start(security=True) as broker:
    if (child := os.fork()) == 0:
        with ottla.start() as own:
            own.reset()
        sys.exit()
    assert os.waitpid(child, 0)[1] == 0
    assert os.path.exists(broker.client_config["ssl.ca.location"])
    broker.reset()
"""
    result = subprocess.run([sys.executable, "-Xdev", "-c", program], capture_output=True, text=True, timeout=120)
    assert (result.returncode, result.stderr) == (0, "")


@on_posix
@pytest.mark.parametrize("name", ["SIGKILL", "SIGSTOP"])
def test_a_test_whose_reads_cannot_be_checked_fails_and_the_next_runs(pytester: pytest.Pytester, name: str) -> None:
    pytester.makepyfile(f"""
        import signal
        from ottla import _shared

        def test_first(ottla):
            assert ottla.records("orders") == []
            child = _shared.keeper._shared.child
            child.send_signal(signal.{name})
            ottla._process._reader.join(0.5)
            _shared.STOP_SECONDS = 0.1

            def kill(original=child.kill):
                _shared.STOP_SECONDS = 60
                original()

            child.kill = kill
            if "{name}" == "SIGKILL":
                kill()

        def test_next(ottla):
            ottla.produce("orders", "tea")
    """)
    pytester.runpytest_subprocess().assert_outcomes(passed=2, errors=1)


@on_posix
def test_a_broker_that_exits_with_0_fails_its_test_and_later_ones(pytester: pytest.Pytester, tmp_path: Path) -> None:
    pytester.makepyfile(f"""
        import pytest

        @pytest.fixture(scope="session")
        def ottla_options():
            return {{"data_dir": {str(tmp_path)!r}}}

        def test_first(ottla_session):
            assert ottla_session.records("orders") == []
            ottla_session._process._channel.child.terminate()
            assert ottla_session._process._channel.child.wait() == 0
            ottla_session._process._reader.join()

        def test_next(ottla_session):
            pass
    """)
    result = pytester.runpytest()
    result.assert_outcomes(passed=1, failed=1, errors=1)
    result.stdout.fnmatch_lines(["E*are not checked*", "E*ottla_session has died*"])


@on_posix
def test_a_handled_ctrl_c_ends_the_brokers_without_an_error(tmp_path: Path) -> None:
    program = """
import os, ottla, signal, sys
with ottla.start() as shared, ottla.start(data_dir=sys.argv[1]) as own:
    for broker in shared, own:
        broker.records("orders")
    signal.signal(signal.SIGINT, lambda *_: None)
    os.killpg(os.getpid(), signal.SIGINT)
    for broker in shared, own:
        broker._process._reader.join()
"""
    subprocess.run([sys.executable, "-c", program, tmp_path], start_new_session=True, check=True, timeout=120)

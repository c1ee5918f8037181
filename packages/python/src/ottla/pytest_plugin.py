"""The fixtures. Each process of pytest-xdist has its own brokers."""

import warnings
from collections.abc import Generator, Iterator, Mapping
from contextlib import suppress
from typing import Any

import pytest

from ._async import AsyncBroker
from ._broker import Broker
from ._control import OttlaError
from ._start import files_of, start
from ._warnings import OttlaWarning

_Options = Mapping[str, Any]
_IS_MARKER_USED = pytest.StashKey[bool]()


class _Brokers:
    """Tests with equal options share a process."""

    def __init__(self) -> None:
        self._started: list[tuple[_Options, Broker]] = []

    def get(self, options: _Options) -> Broker:
        for known, broker in self._started:
            if known == options and broker.is_running:
                broker.reset()
                broker.clear_requests()
                return broker
        self.make_room(options)
        broker = start(**options)
        self._started.append((options, broker))
        return broker

    def make_room(self, options: _Options) -> None:
        """Stops the brokers that may hold a port or folder of these options."""
        for known, broker in self._started:
            if _is_fixed(options) and _is_fixed(known) and broker.is_running:
                # The next broker on the same folder must not find the records of a test.
                broker.reset()
                broker.stop()

    def stop(self) -> None:
        for _, broker in self._started:
            broker.stop()


def _is_fixed(options: _Options) -> bool:
    has_listener = any(name.endswith(("listeners", "listener")) for name in options.get("config") or ())
    has_store = options.get("remote_storage", False) not in (True, False)
    return has_listener or has_store or any(options.get(name) for name in ("port", "data_dir", "flags"))


def _merged(options: _Options, added: _Options) -> _Options:
    """Configs, contents and flags add up; other options are replaced."""
    result = {**options, **added}
    if "config" in result:
        result["config"] = {**(options.get("config") or {}), **(added.get("config") or {})}
    if "contents" in result:
        files = [file for each in (options, added) for file in files_of(each.get("contents", ()))]
        result["contents"] = list(dict.fromkeys(files))
    if "flags" in result:
        result["flags"] = [*options.get("flags", ()), *added.get("flags", ())]
    return result


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "ottla(**options): options of ottla.start for the fixture ottla")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if not report.failed or call.when == "teardown":
        return
    for broker in dict.fromkeys(each for each in getattr(item, "funcargs", {}).values() if isinstance(each, Broker)):
        with suppress(OttlaError, OttlaWarning):
            if text := broker.transcript():
                report.sections.append((f"The last requests to {broker.bootstrap_servers}", text))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_teardown(item: pytest.Item) -> Iterator[None]:
    yield
    # The marker of a class or module is also on its tests that need no broker.
    markers = item.iter_markers() if "ottla_session" in getattr(item, "fixturenames", ()) else item.own_markers
    has_run = item.stash.get(_IS_MARKER_USED, None) is False
    if has_run and any(marker.name == "ottla" and (marker.kwargs or marker.args) for marker in markers):
        text = "pytest.mark.ottla has no effect, because the test uses neither the fixture ottla nor ottla_async"
        warnings.warn(OttlaWarning(text), stacklevel=1)


def pytest_runtest_call(item: pytest.Item) -> None:
    item.stash.setdefault(_IS_MARKER_USED, False)


@pytest.fixture(scope="session")
def ottla_options() -> _Options:
    """Options of `ottla.start` for all tests. Override this fixture in conftest.py."""
    return {}


@pytest.fixture(scope="session")
def _ottla_brokers() -> Iterator[_Brokers]:
    brokers = _Brokers()
    yield brokers
    brokers.stop()


@pytest.fixture(scope="session")
def ottla_session(ottla_options: _Options, _ottla_brokers: _Brokers) -> Iterator[Broker]:
    """A broker for an application that stays connected over all tests. It is never reset."""
    _ottla_brokers.make_room(ottla_options)
    with start(**ottla_options) as broker:
        yield broker


@pytest.fixture
def ottla(request: pytest.FixtureRequest, ottla_options: _Options, _ottla_brokers: _Brokers) -> Iterator[Broker]:
    """A Kafka broker in the state of its start. `@pytest.mark.ottla(brokers=3)` gives it options."""
    request.node.stash[_IS_MARKER_USED] = True
    if hasattr(request, "param"):
        raise TypeError("the fixture ottla takes no parameter; use pytest.param(..., marks=pytest.mark.ottla(...))")
    options = _merged({}, ottla_options)
    for marker in reversed(list(request.node.iter_markers("ottla"))):
        if marker.args:
            raise TypeError("pytest.mark.ottla takes only keywords, such as brokers=3")
        options = _merged(options, marker.kwargs)
    broker = _ottla_brokers.get(options)
    yield broker
    if broker.is_running:
        broker.report_warnings()


@pytest.fixture
def ottla_async(ottla: Broker) -> Iterator[AsyncBroker]:
    """The broker of the fixture `ottla`, for an asyncio test. A call that the test has not awaited is an error."""
    broker = AsyncBroker(ottla)
    yield broker
    broker._check_awaited()

"""The fixtures. Each process of pytest-xdist has its own brokers."""

import inspect
import re
import warnings
from collections.abc import Generator, Iterable, Iterator
from contextlib import suppress
from difflib import SequenceMatcher
from importlib.util import find_spec
from typing import Any

import pytest

from ._async import AsyncBroker
from ._broker import Broker
from ._calls import check_awaited, open_calls
from ._control import OttlaError
from ._options import OPTIONS, check_options
from ._reuse import Brokers, Options
from ._start import files_of, start
from ._unchecked import check_all, unchecked
from ._warnings import OttlaWarning

_IS_MARKER_USED = pytest.StashKey[bool]()


def _merged(options: Options, added: Options) -> Options:
    """Topics, configs, contents and flags add up; other options are replaced."""
    check_options(added)
    result = {**options, **added}
    if "topics" in added:
        earlier = list(options.get("topics", ()))
        result["topics"] = earlier + [topic for topic in added["topics"] if topic not in earlier]
    if "config" in result:
        result["config"] = {**(options.get("config") or {}), **(added.get("config") or {})}
    if "contents" in result:
        files = [file for each in (options, added) for file in files_of(each.get("contents", ()))]
        result["contents"] = list(dict.fromkeys(files))
    if "flags" in result:
        result["flags"] = [*options.get("flags", ()), *added.get("flags", ())]
    return result


def _with_markers(options: Options, markers: Iterable[pytest.Mark]) -> Options:
    """The first marker takes precedence."""
    options = _merged({}, options)
    for marker in reversed(list(markers)):
        if marker.args:
            raise TypeError("pytest.mark.ottla takes only keywords, such as brokers=3")
        options = _merged(options, marker.kwargs)
    return options


def _is_misspelt(name: str, meant: str, similarity: float) -> bool:
    return name != meant and SequenceMatcher(None, name.lower(), meant).ratio() >= similarity


def _misspelt_options(session: pytest.Session) -> str | None:
    """An unused fixture whose name resembles ottla_options. pytest has no public list of all fixtures."""
    modules = {*session.config.pluginmanager.get_plugins(), *(getattr(item, "module", None) for item in session.items)}
    for module in filter(inspect.ismodule, modules):
        for name, value in vars(module).items():
            # Before pytest 8.4, a fixture is a function with this attribute.
            is_fixture = "Fixture" in type(value).__name__ or (
                inspect.isfunction(value) and hasattr(value, "_pytestfixturefunction")
            )
            is_similar = is_fixture and _is_misspelt(name, "ottla_options", 0.92)
            if is_similar and not any(name in getattr(item, "fixturenames", ()) for item in session.items):
                return name
    return None


def pytest_addoption(parser: pytest.Parser) -> None:
    text = "serve the fixtures of pytest-docker from Ottla, which starts the Kafka of the compose file"
    parser.addoption("--ottla-compose", action="store_true", help=text)


def pytest_configure(config: pytest.Config) -> None:
    if config.getoption("--ottla-compose"):
        if find_spec("pytest_docker") is None:
            raise pytest.UsageError("--ottla-compose needs the package pytest-docker")
        # The fixtures of a later plug-in take precedence.
        config.pluginmanager.import_plugin("ottla._docker")
    config.addinivalue_line("markers", "ottla(**options): options of ottla.start for the fixture ottla")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, Any]:
    report = (yield).get_result()
    if not report.failed or call.when == "teardown":
        return
    for broker in dict.fromkeys(each for each in getattr(item, "funcargs", {}).values() if isinstance(each, Broker)):
        with suppress(OttlaError, OttlaWarning):
            broker._kill_if_frozen()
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


def pytest_keyboard_interrupt() -> None:
    """Ctrl-C ends the brokers too."""
    unchecked.clear()
    open_calls.clear()


def pytest_runtest_call(item: pytest.Item) -> None:
    is_used = item.stash.setdefault(_IS_MARKER_USED, False)
    fixtures = getattr(item, "funcargs", {})
    if isinstance(broker := fixtures.get("ottla_session"), Broker) and broker._process.has_died:
        raise OttlaError(f"the broker of ottla_session has died:\n{broker.log}")
    if not is_used and "ottla_session" in fixtures:
        options = fixtures["ottla_options"]
        own = [marker for marker in item.own_markers if marker.name == "ottla"]
        if _with_markers(options, own) != _with_markers(options, []):
            raise TypeError("pytest.mark.ottla cannot change ottla_session; use the fixture ottla, or ottla_options")


def pytest_runtest_setup(item: pytest.Item) -> None:
    """pytest only warns of an unknown marker, and the test would run without its options."""
    for marker in item.iter_markers():
        if marker.name == "ottla" or not marker.kwargs:
            continue
        has_our_options = "ottla" in marker.name.lower() and marker.kwargs.keys() <= OPTIONS.keys()
        if has_our_options or _is_misspelt(marker.name, "ottla", 0.8):
            registered = {re.split(r"[:(]", line)[0].strip() for line in item.config.getini("markers")}
            if marker.name not in registered:
                raise TypeError(f"pytest.mark.{marker.name} is unknown; write pytest.mark.ottla, or register it")


@pytest.fixture(scope="session")
def ottla_options(request: pytest.FixtureRequest) -> Options:
    """Options of `ottla.start` for all tests. Override this fixture in conftest.py."""
    if name := _misspelt_options(request.session):
        raise TypeError(f"no test uses the fixture {name}; the options of the broker come from ottla_options")
    return {}


@pytest.fixture(scope="session", autouse=True)
def _ottla_reads() -> Iterator[None]:
    """For brokers that no test stops, and those that a test has wrapped in `AsyncBroker`."""
    yield
    check_all()
    check_awaited(lambda call: True)


@pytest.fixture(scope="session")
def _ottla_brokers() -> Iterator[Brokers]:
    brokers = Brokers()
    yield brokers
    brokers.stop()


@pytest.fixture(scope="session")
def ottla_session(ottla_options: Options, _ottla_brokers: Brokers) -> Iterator[Broker]:
    """A broker for an application that stays connected over all tests. It is never reset."""
    check_options(ottla_options)
    _ottla_brokers.make_room(ottla_options)
    with start(**ottla_options) as broker:
        yield broker


@pytest.fixture
def ottla(request: pytest.FixtureRequest, ottla_options: Options, _ottla_brokers: Brokers) -> Iterator[Broker]:
    """A Kafka broker in the state of its start. `@pytest.mark.ottla(brokers=3)` gives it options."""
    request.node.stash[_IS_MARKER_USED] = True
    if hasattr(request, "param"):
        raise TypeError("the fixture ottla takes no parameter; use pytest.param(..., marks=pytest.mark.ottla(...))")
    broker = _ottla_brokers.get(_with_markers(ottla_options, request.node.iter_markers("ottla")))
    yield broker
    broker._check_at_end()


@pytest.fixture
def ottla_async(ottla: Broker) -> Iterator[AsyncBroker]:
    """The broker of the fixture `ottla`, for an asyncio test. A call that the test has not awaited is an error."""
    broker = AsyncBroker(ottla)
    yield broker
    broker._check_awaited()

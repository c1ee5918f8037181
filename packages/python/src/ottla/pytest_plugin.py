"""The fixtures. Each process of pytest-xdist has its own brokers."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack
from typing import Any

import pytest

from ._broker import Broker, start

_BrokerFor = Callable[[Mapping[str, Any]], Broker]


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "ottla(**options): options of ottla.start for the fixture ottla")


@pytest.fixture(scope="session")
def ottla_options() -> Mapping[str, Any]:
    """Options of `ottla.start` for all tests. Override this fixture in conftest.py."""
    return {}


@pytest.fixture(scope="session")
def ottla_session(ottla_options: Mapping[str, Any]) -> Iterator[Broker]:
    """A broker for an application that stays connected over all tests. It is never reset."""
    with start(**ottla_options) as broker:
        yield broker


@pytest.fixture(scope="session")
def _ottla_broker_for() -> Iterator[_BrokerFor]:
    """Tests with equal options share a process."""
    started: list[tuple[Mapping[str, Any], Broker]] = []
    with ExitStack() as stack:

        def broker_for(options: Mapping[str, Any]) -> Broker:
            for known, broker in started:
                if known == options and broker.is_running:
                    broker.reset()
                    return broker
            broker = stack.enter_context(start(**options))
            started.append((options, broker))
            return broker

        yield broker_for


@pytest.fixture
def ottla(request: pytest.FixtureRequest, ottla_options: Mapping[str, Any], _ottla_broker_for: _BrokerFor) -> Broker:
    """A Kafka broker in the state of its start. `@pytest.mark.ottla(brokers=3)` gives it options."""
    options = dict(ottla_options)
    for marker in reversed(list(request.node.iter_markers("ottla"))):
        if marker.args:
            raise TypeError("pytest.mark.ottla takes only keywords, such as brokers=3")
        options.update(marker.kwargs)
    return _ottla_broker_for(options)

"""The brokers of the fixture `ottla`."""

import os
from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

from ._broker import Broker
from ._control import OttlaError
from ._start import files_of, start
from ._unchecked import unchecked
from ._warnings import OttlaWarning, warn

Options = Mapping[str, Any]


@dataclass
class _Started:
    options: Options
    paths: set[str]
    broker: Broker
    is_reusable: bool = True

    def fits(self, options: Options) -> bool:
        return self.is_reusable and self.options == options and _paths(options) <= self.paths

    def reset(self) -> bool:
        """Returns False if the broker does not answer. Every later test would wait for it too."""
        # A new broker on the same folder would find the records of the last test.
        is_fixed = _is_fixed(self.options)
        # The timeout of a test can interrupt the reset.
        self.is_reusable = is_fixed
        try:
            self.broker.reset()
        except OttlaError as error:
            if error.code is not None or is_fixed:
                raise
            self.broker._stop(checks=False)
        else:
            self.is_reusable = True
        return self.is_reusable


class Brokers:
    """Tests with equal options share a broker."""

    def __init__(self) -> None:
        self._started: list[_Started] = []

    def get(self, options: Options) -> Broker:
        for each in [each for each in self._started if each.fits(options)]:
            if not each.broker.is_running:
                each.is_reusable = False
                if folder := options.get("data_dir"):
                    advice = "give a test that stops its broker a folder of its own"
                    warn(OttlaWarning(f"{folder} may have the data of an earlier test; {advice}"))
            elif each.reset():
                each.broker.clear_requests()
                return each.broker
        self.make_room(options)
        self._started = [each for each in self._started if each.is_reusable or not each.broker._is_stopped]
        broker = start(**options)
        self._started.append(_Started(options, _paths(options), broker))
        return broker

    def make_room(self, options: Options) -> None:
        """Stops the brokers that may hold a port or folder of these options."""
        for each in self._started:
            if _is_fixed(options) and _is_fixed(each.options) and each.broker.is_running:
                # The next broker on the same folder must not find the records of a test.
                each.broker.reset()
                each.is_reusable = False
                each.broker.stop()

    def stop(self) -> None:
        """The fixture has checked each broker after its test."""
        with ExitStack() as stack:
            for each in self._started:
                stack.callback(each.broker._stop, checks=each.broker in unchecked)


def _paths(options: Options) -> set[str]:
    """The existing files and folders that the options name in the current working directory."""
    names = [*files_of(options.get("contents", ())), *files_of(options.get("data_dir") or ())]
    return {os.path.abspath(name) for name in names if os.path.exists(name)}


def _is_fixed(options: Options) -> bool:
    has_listener = any(name.endswith(("listeners", "listener")) for name in options.get("config") or ())
    has_store = options.get("remote_storage", False) not in (True, False)
    return has_listener or has_store or any(options.get(name) for name in ("port", "data_dir", "flags"))

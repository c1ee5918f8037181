"""Requests to the control API."""

import asyncio
import json
import os
import re
import threading
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from http.client import HTTPException, HTTPResponse
from typing import Any, cast
from urllib.parse import quote, urlencode

from . import _shared
from ._json import json_text, json_value
from ._unmocked import Channel
from ._warnings import OttlaWarning, warn

# How long a process may take for an answer, in addition to the timeout of a wait.
_ANSWER_SECONDS = 120.0
_OPTIONAL_SECONDS = 10.0
_MAX_TEST_NAME = 500
# A socket takes at most 2**31 milliseconds.
_MAX_SOCKET_SECONDS = 2_000_000
# By the first letters of a unit.
_UNIT_SECONDS = {"ms": 0.001, "mil": 0.001, "s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 604_800}
_DURATIONS = ("duration", "timeout", "during", "delay", "throttle")

BLOCKED = (
    "This wait blocked the event loop, so no other task could run. In an async test, await the methods of the fixture "
    "ottla_async or of ottla.start_async()."
)


class OttlaError(Exception):
    """The broker did not start or refused an operation. `code` is that of the control API, such as `notFound`."""

    def __init__(self, message: str, code: str | None = None) -> None:
        super().__init__(message)
        self.code = code


class ConditionError(OttlaError, AssertionError):
    """The condition of a wait is false: `code` is `timeout` or `tooManyRecords`. Or it is `findings`."""


def is_in_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True


def _warn_of_numbers(parameters: Mapping[str, object]) -> None:
    for name in _DURATIONS:
        value = parameters.get(name)
        if isinstance(value, int | float) and value != 0:
            advice = f'write timedelta(milliseconds={value}), or text such as "{value} s" for seconds'
            warn(FutureWarning(f"the plain number in {name}={value} means milliseconds, not seconds; {advice}"))


def _seconds(duration: object) -> float:
    """Lenient, because the broker refuses an invalid duration."""
    if isinstance(duration, timedelta):
        return max(duration.total_seconds(), 0)
    if isinstance(duration, int | float):
        return max(duration / 1000, 0)
    parts = re.findall(rf"(\d+(?:\.\d+)?)\s*({'|'.join(_UNIT_SECONDS)})", str(duration))
    return sum(float(count) * _UNIT_SECONDS[unit] for count, unit in parts)


def seconds_of(parameters: Mapping[str, object]) -> float:
    """How long a wait with these parameters can take."""
    return _seconds(parameters.get("timeout")) + _seconds(parameters.get("during"))


def without_none(properties: Mapping[str, object]) -> dict[str, object]:
    return {name: value for name, value in properties.items() if value is not None}


@dataclass(frozen=True)
class Control:
    port: int
    ended: threading.Event
    """After the end of the broker, another one can have its port."""
    fork: str | None = None
    host: str = "127.0.0.1"
    token: str | None = field(default=None, repr=False)

    def overview(self) -> Any:
        return self._send("GET", "", None, _ANSWER_SECONDS)

    def is_frozen(self) -> bool:
        """Whether the process leaves a request that needs no work without a response."""
        try:
            self._send("GET", "", None, _shared.STOP_SECONDS)
        except OttlaError as error:
            return isinstance(error.__cause__, TimeoutError)
        return False

    def call(self, operation: str, parameters: Mapping[str, object] | None = None, wait_seconds: float = 0) -> Any:
        """`wait_seconds` is for an operation that continues a wait."""
        __tracebackhide__ = True
        given = without_none(parameters or {})
        _warn_of_numbers(given)
        body = json_text(json_value(given, operation)).encode()
        limit = _ANSWER_SECONDS + wait_seconds + seconds_of(given)
        return self._send("POST", operation, body, min(limit, _MAX_SOCKET_SECONDS))

    def call_if_answered(self, operation: str) -> None:
        """Waits only briefly, and raises only for a refusal."""
        __tracebackhide__ = True
        try:
            self._send("POST", operation, b"{}", _OPTIONAL_SECONDS)
        except OttlaError as error:
            if error.code is not None:
                raise

    def _send(self, method: str, operation: str, body: bytes | None, limit: float) -> Any:
        __tracebackhide__ = True
        if self.ended.is_set():
            raise OttlaError("the broker does not answer; it may have stopped (its output has ended)")
        query = "" if self.fork is None else "?" + urlencode({"broker": self.fork})
        host = f"[{self.host}]" if ":" in self.host else self.host
        headers = {
            "host": f"{host}:{self.port}",
            "content-type": "application/json",
            "content-length": len(body or b""),
        }
        # For the findings of `ottla run`.
        if test := os.environ.get("PYTEST_CURRENT_TEST"):
            headers["ottla-test"] = quote(test.rpartition(" ")[0][:_MAX_TEST_NAME], errors="replace")
        if self.token:
            headers["authorization"] = f"Bearer {self.token}"
        head = [f"{method} /{operation}{query} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items())]
        try:
            # Not urllib, which would follow http_proxy, and not HTTPConnection, which pook and others replace.
            with Channel(self.host, self.port, limit) as channel:
                channel.send("\r\n".join([*head, "", ""]).encode() + (body or b""))
                with HTTPResponse(cast(Any, channel)) as response:
                    response.begin()
                    answer = json.load(response)
        except TimeoutError as error:
            raise OttlaError(f"the broker has not answered /{operation} in {limit:g} s; it may be paused") from error
        except (OSError, HTTPException) as error:
            raise OttlaError(f"the broker does not answer; it may have stopped ({error})") from error
        for warning in answer.pop("warnings", ()):
            warn(OttlaWarning(warning))
        if response.status != 200:
            code = answer.get("code")
            message = answer["error"] + (f"\n{BLOCKED}" if code == "timeout" and is_in_event_loop() else "")
            raise (ConditionError if code in ("timeout", "tooManyRecords") else OttlaError)(message, code)
        return answer

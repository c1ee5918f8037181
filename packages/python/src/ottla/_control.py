"""Requests to the control API."""

import json
import re
import warnings
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from http.client import HTTPConnection, HTTPException
from typing import Any
from urllib.parse import urlencode

# How long a process may take for an answer, in addition to the timeout of a wait.
_ANSWER_SECONDS = 120.0
# A socket takes at most 2**31 milliseconds.
_MAX_SOCKET_SECONDS = 2_000_000
# By the first letters of a unit.
_UNIT_SECONDS = {"ms": 0.001, "mil": 0.001, "s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 604_800}


class OttlaError(Exception):
    """The broker did not start or refused an operation. `code` is that of the control API, such as `notFound`."""

    def __init__(self, message: str, code: str | None = None) -> None:
        super().__init__(message)
        self.code = code


class ConditionError(OttlaError, AssertionError):
    """The condition of a wait is false: `code` is `timeout` or `tooManyRecords`."""


def _in_json(value: object) -> object:
    if isinstance(value, timedelta):
        return value / timedelta(milliseconds=1)
    if isinstance(value, datetime):
        return value.astimezone().isoformat(timespec="milliseconds")
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"ottla cannot send {type(value).__name__} as JSON")


def _seconds(duration: object) -> float:
    """Lenient, because the broker refuses an invalid duration."""
    if isinstance(duration, timedelta):
        return max(duration.total_seconds(), 0)
    if isinstance(duration, int | float):
        return max(duration / 1000, 0)
    parts = re.findall(rf"(\d+(?:\.\d+)?)\s*({'|'.join(_UNIT_SECONDS)})", str(duration))
    return sum(float(count) * _UNIT_SECONDS[unit] for count, unit in parts)


def without_none(properties: Mapping[str, object]) -> dict[str, object]:
    return {name: value for name, value in properties.items() if value is not None}


@dataclass(frozen=True)
class Control:
    port: int
    fork: str | None = None

    def overview(self) -> Any:
        return self._send("GET", "", None, _ANSWER_SECONDS)

    def call(self, operation: str, parameters: Mapping[str, object] | None = None) -> Any:
        __tracebackhide__ = True
        body = json.dumps(without_none(parameters or {}), default=_in_json, allow_nan=False)
        limit = _ANSWER_SECONDS + _seconds((parameters or {}).get("timeout"))
        return self._send("POST", operation, body, min(limit, _MAX_SOCKET_SECONDS))

    def _send(self, method: str, operation: str, body: str | None, limit: float) -> Any:
        __tracebackhide__ = True
        query = "" if self.fork is None else "?" + urlencode({"broker": self.fork})
        # Not urllib, which would follow http_proxy.
        connection = HTTPConnection("127.0.0.1", self.port, timeout=limit)
        try:
            connection.request(method, f"/{operation}{query}", body, {"content-type": "application/json"})
            response = connection.getresponse()
            answer = json.load(response)
        except TimeoutError as error:
            raise OttlaError(f"the broker has not answered /{operation} in {limit:g} s; it may be paused") from error
        except (OSError, HTTPException) as error:
            raise OttlaError(f"the broker does not answer; it may have stopped ({error})") from error
        finally:
            connection.close()
        if response.status != 200:
            code = answer.get("code")
            raise (ConditionError if code in ("timeout", "tooManyRecords") else OttlaError)(answer["error"], code)
        for warning in answer.pop("warnings", ()):
            warnings.warn(warning, stacklevel=4)
        return answer

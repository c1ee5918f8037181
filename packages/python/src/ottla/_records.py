"""Records and matches as the control API takes them."""

import inspect
import re
from base64 import b64encode
from collections.abc import Callable, Iterable, Mapping
from enum import Enum
from string.templatelib import Template
from types import SimpleNamespace
from typing import Any, TypeGuard
from uuid import uuid4

from ._json import is_model, json_text, json_value, omitted_field
from ._values import ReceivedRecord, Serializer, received_record

_BYTES = bytes | bytearray | memoryview
_RENAMED = {"key_schema": "keySchema"}
_OF_BYTES = {"key": "keyBytes", "value": "valueBytes"}
_SCHEMA = {"key": "key_schema", "value": "schema"}


def is_list(value: object) -> TypeGuard[Iterable[object]]:
    """Whether it is several records instead of one. A named tuple is a value."""
    is_one = isinstance(value, str | _BYTES | Mapping | Enum | Template) or is_model(value) or hasattr(value, "_fields")
    return isinstance(value, Iterable) and not is_one


def _is_condition(value: object) -> bool:
    # A class is callable too, but `int("5")` is no verdict.
    return isinstance(value, re.Pattern) or (callable(value) and not isinstance(value, type))


class Predicates:
    """The functions and patterns of a match. The broker asks this process for their results."""

    def __init__(self) -> None:
        self.described: dict[str, object] = {}
        self._functions: dict[str, Callable[[Any], object]] = {}

    def add(self, condition: Any, kind: str) -> str:
        """Returns the text that stands for the condition in the match."""
        name = uuid4().hex
        if isinstance(condition, re.Pattern):
            if not isinstance(condition.pattern, str):
                raise TypeError("a pattern is compared with text; for bytes, use a function of the record")
            self._functions[name] = lambda text: condition.search(text) is not None
            self.described[name] = {"kind": "pattern", "description": f"/{condition.pattern}/"}
        else:
            self._functions[name] = condition
            self.described[name] = {"kind": kind, "description": getattr(condition, "__name__", "a function")}
        return name

    def answer(self, question: Any) -> bool:
        __tracebackhide__ = True
        subject = received_record(question["record"]) if "record" in question else question["value"]
        result = self._functions[question["predicate"]](subject)
        if inspect.iscoroutine(result):
            result.close()
            raise TypeError("a function in a match must not be async")
        # NumPy has its own boolean. Another object could be true for every record, and None for none.
        if type(result).__name__ not in ("bool", "bool_"):
            advice = "add the missing return, or use bool(...)" if result is None else "use bool(...)"
            raise TypeError(f"a function in a match must return a bool, not {type(result).__name__}; {advice}")
        return bool(result)


class Encoder:
    """Converts records to produce or, with `predicates`, matches."""

    def __init__(
        self, topic: str, serializers: Mapping[str, Serializer | None], predicates: Predicates | None = None
    ) -> None:
        self._topic = topic
        self._serializers = serializers
        self._predicates = predicates

    def record(self, record: object) -> dict[str, object]:
        if isinstance(record, ReceivedRecord):
            pairs = [(header.key, header.value_bytes) for header in record.header_list]
            parts = {**self._content("key", record.key_bytes), **self._content("value", record.value_bytes)}
            return {**parts, "headers": self._headers(pairs)}
        if record is None:
            raise TypeError('None is no record; a tombstone is {"value": None}')
        if not isinstance(record, Mapping):
            is_function = _is_condition(record) and not isinstance(record, re.Pattern)
            record = {"where" if is_function else "value": record}
        result: dict[str, object] = {}
        for name, value in record.items():
            if name in _OF_BYTES:
                has_schema = _SCHEMA[name] in record
                result.update(self._content(name, self._serialized(name, value, has_schema), has_schema))
            elif name == "headers":
                result[name] = self._headers(value)
            elif name == "where":
                if self._predicates is None or not callable(value):
                    raise TypeError("where is a function in a match; a function cannot be produced")
                result[name] = self._predicates.add(value, "record")
            else:
                result[_RENAMED.get(name, name)] = value
        return result

    def _serialized(self, name: str, value: object, has_schema: bool) -> object:
        serializer = self._serializers[name]
        if serializer is None or value is None or _is_condition(value):
            return value
        if has_schema:
            raise TypeError(f"a record has {_SCHEMA[name]} or a {name}_serializer, not both")
        context = SimpleNamespace(topic=self._topic, field=name, headers=None)
        result = serializer(value, context) if _takes_context(serializer) else serializer(value)
        if not isinstance(result, str | _BYTES):
            raise TypeError(f"{name}_serializer must return bytes or text, not {type(result).__name__}")
        return result.encode() if isinstance(result, str) else result

    def _headers(self, headers: Any) -> object:
        # Only the list form has a place for bytes.
        if isinstance(headers, Mapping) and not any(isinstance(each, _BYTES) for each in headers.values()):
            return {key: self._content("value", each)["value"] for key, each in headers.items()}
        pairs = headers.items() if isinstance(headers, Mapping) else headers
        return [{"key": key, **self._content("value", each)} for key, each in pairs]

    def _content(self, name: str, content: object, has_schema: bool = False) -> dict[str, object]:
        if isinstance(content, _BYTES):
            return {_OF_BYTES[name]: b64encode(bytes(content)).decode()}

        def other(part: object) -> object:
            if has_schema and isinstance(part, _BYTES):
                return b64encode(bytes(part)).decode()
            if self._predicates is not None and _is_condition(part):
                return self._predicates.add(part, "value")
            return NotImplemented

        value = json_value(content, name, other)
        if self._predicates is not None and (place := omitted_field(content, name)):
            raise ValueError(f"the JSON of the model leaves out {place}, so any value would match; use a dictionary")
        # The broker would write 1.0 as 1, and put numeric keys first.
        is_stored = self._predicates is None and not has_schema
        return {name: json_text(value) if is_stored and not isinstance(value, str | None) else value}


def _takes_context(serializer: Serializer) -> bool:
    """The serializers of confluent-kafka have the parameter `ctx`."""
    try:
        return "ctx" in inspect.signature(serializer).parameters
    except ValueError:
        return False

"""Turns Python's values into JSON, and refuses those that would lose something on the way."""

import dataclasses
import json
import math
from collections.abc import Callable, Mapping
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Any
from uuid import UUID


def _refuse(value: object, place: str) -> object:
    raise TypeError(f"ottla cannot send {type(value).__name__} as JSON ({place}); use bytes or a serializer")


def is_model(value: object) -> bool:
    """Whether it is a model of Pydantic 2."""
    return hasattr(type(value), "model_dump")


def json_value(value: object, place: str, other: Callable[[object], object] | None = None) -> object:
    """Returns dictionaries, lists, text, numbers, booleans and None.

    `other` can convert a value of an unknown type; it returns NotImplemented if it does not.
    """
    if isinstance(value, Enum):
        return json_value(value.value, place, other)
    if isinstance(value, str):
        try:
            value.encode()
        except UnicodeEncodeError as error:
            raise ValueError(f"{place} has a surrogate, which UTF-8 cannot store; use bytes") from error
        return value
    if isinstance(value, float | Decimal):
        if not (value.is_finite() if isinstance(value, Decimal) else math.isfinite(value)):
            raise ValueError(f"{place} is {value}, which JSON does not have")
        return value
    if value is None or isinstance(value, int):
        return value
    if isinstance(value, timedelta):
        ms = value / timedelta(milliseconds=1)
        return int(ms) if ms.is_integer() else ms
    if isinstance(value, datetime):
        aware = value.astimezone() if value.utcoffset() is None else value
        return aware.isoformat(timespec="microseconds" if value.microsecond % 1000 else "milliseconds")
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, UUID | PurePath):
        return json_value(str(value), place)
    if isinstance(value, list | tuple):
        return [json_value(each, f"{place}.{index}", other) for index, each in enumerate(value)]
    if isinstance(value, Mapping):
        fields = {_name(key, place): json_value(each, f"{place}.{key}", other) for key, each in value.items()}
        if len(fields) < len(value):
            raise ValueError(f"two keys of {place} have the same name in JSON")
        return fields
    if (dumped := _fields(value)) is not None:
        if dumped == {}:
            raise ValueError(f"{place} is a {type(value).__name__} without fields, which would match every object")
        return json_value(dumped, place, other)
    converted = NotImplemented if other is None else other(value)
    return _refuse(value, place) if converted is NotImplemented else converted


def _fields(value: object) -> object:
    if is_model(value):
        return json.loads(value.model_dump_json(), parse_float=Decimal)  # type: ignore[attr-defined]
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    return None


def omitted_field(value: object, place: str) -> str | None:
    """The place of a field that a model of Pydantic leaves out because of its value, as `exclude_if` does."""
    if not is_model(value):
        parts = _fields(value) or value
        if isinstance(parts, list | tuple):
            parts = dict(enumerate(parts))
        items = parts.items() if isinstance(parts, Mapping) else ()
        return next(filter(None, (omitted_field(each, f"{place}.{name}") for name, each in items)), None)
    model: Any = value
    fields = {name: field for name, field in type(model).model_fields.items() if field.exclude is not True}
    names = {name: {name, field.serialization_alias} for name, field in fields.items()}
    dumped = _fields(model)
    written = set(dumped) if isinstance(dumped, dict) else None
    # A serializer that writes other names decides by itself what a field becomes.
    known = set(type(model).model_computed_fields).union(model.model_extra or (), *names.values())
    if written is not None and written <= known and (lost := [it for it in names if not names[it] & written]):
        return f"{place}.{lost[0]}"
    return omitted_field({name: getattr(model, name, None) for name in fields}, place)


def _name(key: object, place: str) -> str:
    name = json_value(key, f"a key of {place}")
    if isinstance(name, dict | list):
        _refuse(key, f"a key of {place}")
    return name if isinstance(name, str) else json_text(name)


def json_text(value: object) -> str:
    """Compact JSON for a result of `json_value`. Unlike `json.dumps`, it keeps the digits of a Decimal."""
    if isinstance(value, dict):
        return "{" + ",".join(f"{json_text(name)}:{json_text(each)}" for name, each in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(json_text, value)) + "]"
    return str(value) if isinstance(value, Decimal) else json.dumps(value, ensure_ascii=False)

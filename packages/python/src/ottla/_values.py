"""Parameters and results of operations, and their JSON."""

from base64 import b64decode
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, Literal, TypedDict

type Duration = timedelta | str
"""Text has a unit, such as `"10 s"` or `"7 days"`."""

type Configs = Mapping[str, str | int | float | bool | list[str]]
type Schema = Literal[True] | str | int | Mapping[str, str | int]


class Record(TypedDict, total=False):
    """A record to produce, or the properties that a record must have.

    Text is sent as UTF-8, bytes as they are, None as null, and anything else as JSON. A schema is `True` for the
    subject of the topic, another subject, an id, or a mapping with `subject`, `version`, `id` or `message`. In a match,
    a compiled pattern or a function can stand for a key, a value, a header, or any part of them.
    """

    key: object
    value: object
    headers: Mapping[str, object] | Sequence[tuple[str, object]]
    partition: int
    timestamp: int | str | datetime
    schema: Schema
    key_schema: Schema
    offset: int
    """Only in a match."""
    where: Callable[[ReceivedRecord], object]
    """Only in a match: a condition in addition to the other properties."""


@dataclass(frozen=True)
class Topic:
    name: str
    partitions: int | None = None
    config: Configs = field(default_factory=dict)


@dataclass(frozen=True)
class ProducedRecord:
    partition: int
    offset: int


@dataclass(frozen=True)
class Header:
    key: str
    value: str | None
    value_bytes: bytes | None


@dataclass(frozen=True)
class ReceivedRecord:
    topic: str
    partition: int
    offset: int
    timestamp: int
    """Milliseconds since 1970."""
    key: str | None
    value: str | None
    headers: dict[str, str]
    """The last value of each header."""
    header_list: list[Header] = field(repr=False)
    key_bytes: bytes | None = field(repr=False)
    value_bytes: bytes | None = field(repr=False)
    decoded_key: Any = field(repr=False)
    decoded_value: Any = field(repr=False)
    """The value, if it has a schema in the registry."""
    key_schema_id: int | None = field(repr=False)
    schema_id: int | None = field(repr=False)
    decode_error: str | None = field(repr=False)


type RecordLike = Record | ReceivedRecord | object
"""Any object but a mapping is the value alone."""

type Serializer = Callable[..., bytes | str | None]
"""A function of the key or value, or a serializer of confluent-kafka."""


@dataclass(frozen=True)
class GroupMember:
    member_id: str
    client_id: str


@dataclass(frozen=True)
class ClusterBroker:
    node_id: int
    address: str
    state: Literal["running", "paused", "stopped"]


@dataclass(frozen=True)
class ClusterController:
    node_id: int
    state: Literal["running", "paused", "stopped"]
    is_active: bool


@dataclass(frozen=True)
class RecordedRequest:
    at: str
    connection: int
    client_id: str | None
    api: str
    version: int
    node_id: int | None
    request: Any
    answer: Any
    took: float | None
    """Milliseconds."""


def _bytes(text: str | None) -> bytes | None:
    return None if text is None else b64decode(text)


def received_record(data: Any) -> ReceivedRecord:
    return ReceivedRecord(
        topic=data["topic"],
        partition=data["partition"],
        offset=data["offset"],
        timestamp=data["timestamp"],
        key=data["key"],
        value=data["value"],
        headers=data["headers"],
        header_list=[Header(each["key"], each["value"], _bytes(each["valueBytes"])) for each in data["headerList"]],
        key_bytes=_bytes(data["keyBytes"]),
        value_bytes=_bytes(data["valueBytes"]),
        decoded_key=data.get("decodedKey"),
        decoded_value=data.get("decodedValue"),
        key_schema_id=data.get("keySchemaId"),
        schema_id=data.get("schemaId"),
        decode_error=data.get("decodeError"),
    )


def cluster_broker(data: Any) -> ClusterBroker:
    return ClusterBroker(data["nodeId"], data["address"], data["state"])


def cluster_controller(data: Any) -> ClusterController:
    return ClusterController(data["nodeId"], data["state"], data["isActive"])


def recorded_request(data: Any) -> RecordedRequest:
    return RecordedRequest(
        at=data["at"],
        connection=data["connection"],
        client_id=data["clientId"],
        api=data["api"],
        version=data["version"],
        node_id=data.get("nodeId"),
        request=data.get("request"),
        answer=data.get("answer"),
        took=data.get("took"),
    )

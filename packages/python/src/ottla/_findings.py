"""What clients have done that would hurt in production."""

from dataclasses import dataclass
from typing import Any, Literal, NamedTuple


class FindingOffset(NamedTuple):
    partition: int
    offset: int


class FindingRequest(NamedTuple):
    """Identifies a request in the list of `requests`."""

    at: str
    api: str
    version: int
    node_id: int
    connection: int


@dataclass(frozen=True)
class Finding:
    """A behaviour of a client that would hurt in production. docs/testing/findings.md explains each kind."""

    kind: str
    severity: Literal["error", "warning"]
    message: str
    fix: str
    count: int
    client_id: str | None
    library: str | None
    topic: str | None
    group: str | None
    transactional_id: str | None
    incomplete_kind: str | None
    """For the kind `incomplete`: the kind whose findings may be missing."""
    offsets: list[FindingOffset]
    requests: list[FindingRequest]


def finding(data: Any) -> Finding:
    client, evidence = data["client"] or {}, data["evidence"]
    return Finding(
        kind=data["kind"],
        severity=data["severity"],
        message=data["message"],
        fix=data["fix"],
        count=data["count"],
        client_id=client.get("id"),
        library=client.get("library"),
        topic=evidence.get("topic"),
        group=evidence.get("group"),
        transactional_id=evidence.get("transactionalId"),
        incomplete_kind=evidence.get("kind"),
        offsets=[FindingOffset(each["partition"], each["offset"]) for each in evidence["offsets"]],
        requests=[
            FindingRequest(each["at"], each["api"], each["version"], each["nodeId"], each["connection"])
            for each in evidence["requests"]
        ],
    )

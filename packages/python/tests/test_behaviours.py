"""Runs packages/behaviours.json, which test/test-kit/behaviours.slow.test.ts describes."""

import json
import os
import re
import threading
import warnings
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

import pytest

from ottla import Broker, ConditionError, ReceivedRecord, Topic, start

TABLE = os.environ.get("OTTLA_TEST_BEHAVIOURS") or Path(__file__).parents[2] / "behaviours.json"


def revive(value: dict[str, Any]) -> object:
    def throw(_: object) -> bool:
        raise ValueError(value["$throws"])

    if "$pattern" in value:
        return re.compile(value["$pattern"])
    if "$contains" in value:
        return lambda it: value["$contains"] in (str(it.value) if isinstance(it, ReceivedRecord) else it)
    return throw if "$throws" in value else value


ROWS = json.loads(Path(TABLE).read_text(), object_hook=revive)


def response_to(url: str, body: str | None) -> str:
    headers = {"content-type": "application/vnd.kafka.json.v2+json"} if body else {}
    try:
        response = build_opener(ProxyHandler({})).open(Request(url, body.encode() if body else None, headers))
    except HTTPError as refusal:
        response = refusal
    with response:
        return str(response.read().decode())


def broker_of(row: Any, request: pytest.FixtureRequest) -> Any:
    if "start" not in row:
        return request.getfixturevalue("ottla")
    options: Any = {name.replace("remoteS", "remote_s"): value for name, value in row["start"].items()}
    if "contents" in row:
        options["contents"] = request.getfixturevalue("tmp_path") / "contents.json"
        options["contents"].write_text(json.dumps(row["contents"]))
    broker = start(**options)
    request.addfinalizer(broker.stop)
    assert (broker.security is not None) == options.get("security", False)
    return broker


def act(broker: Broker, row: Any) -> list[int] | None:
    if http := row.get("http"):
        url = broker.proxy_url if http["of"] == "proxy" else broker.schema_registry_url
        assert http["has"] in response_to(f"{url}{http['path']}", http.get("body"))
    if "killsController" in row:
        killed = broker.kill_controller(broker.active_controller(timeout="1 m").node_id).node_id
        assert broker.active_controller(timeout=timedelta(milliseconds=row["killsController"]["timeoutMs"])).is_active
        assert [each.state for each in broker.controllers()].count("stopped") == 1
        changes = (broker.restart_controller, broker.pause_controller, broker.resume_controller, broker.stop_controller)
        assert [change(killed).state for change in changes] == ["running", "paused", "running", "stopped"]
    if "topicConfig" in row:
        broker.create_topics(Topic("orders", config=row["topicConfig"]))
    if "records" in row:
        broker.produce("orders", row["records"])
    if "read" in row:
        broker.records(row["read"]["topic"], row["read"].get("match"))
        if "thenCreates" in row["read"]:
            broker.create_topics(row["read"]["topic"])
        broker.check_reads()
    if "expire" in row:
        broker.advance_clock("1 minute", expire=[row["expire"]])
    if "wait" not in row:
        return None
    options = dict(row["wait"])
    match = options.pop("list") if "list" in options else options.pop("match")
    for name in ("timeout", "during"):
        if f"{name}Ms" in options:
            options[name] = timedelta(milliseconds=options.pop(f"{name}Ms"))
    late = threading.Timer(
        0.15 if "later" in row else 0, lambda: "later" in row and broker.produce("orders", row["later"])
    )
    late.start()
    try:
        return [record.offset for record in broker.wait_for_records("orders", match, **options)]
    finally:
        late.join()


@pytest.fixture
def caught() -> Iterator[list[warnings.WarningMessage]]:
    with warnings.catch_warnings(record=True) as messages:
        warnings.simplefilter("always")
        yield messages


@pytest.mark.parametrize("row", ROWS, ids=[row["name"] for row in ROWS])
def test_behaviour(row: Any, request: pytest.FixtureRequest, caught: list[warnings.WarningMessage]) -> None:
    outcome, offsets, message = "passes", None, ""
    try:
        offsets = act(broker_of(row, request), row)
    except Exception as error:
        outcome, message = "fails" if isinstance(error, ConditionError) else "refused", str(error)
    assert (outcome, offsets) == (row["outcome"], row.get("offsets")), message
    assert row.get("says", "") in message
    said = " ".join(str(each.message) for each in caught)
    assert row["warns"] in said if "warns" in row else said == ""

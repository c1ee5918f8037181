"""What is produced matches itself and no changed value, and is stored as the bytes that its user expects."""

import json
import os
import random
import re
import struct
from dataclasses import dataclass
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum
from typing import Any, NamedTuple
from uuid import UUID

import pytest
from confluent_kafka.serialization import IntegerSerializer
from pydantic import BaseModel, Field

from ottla import Broker

SEED = int(os.environ.get("OTTLA_SEED", "1"))


class Size(Enum):
    SMALL = "s"
    LARGE = "l"


@dataclass
class Order:
    item: object


class Pair(NamedTuple):
    first: object
    second: int


def sample(rng: random.Random, depth: int = 0) -> tuple[object, object, str]:
    """Returns a value, one that differs in a single place, and the JSON of the first."""
    number = rng.choice([0, 1, -7, 2**53, 2**63 - 1, -(10**30), rng.getrandbits(70)])
    text = "".join(rng.choices(['"', "\\", "\n", "\0", "ö", "😀", "a", "<", "1", " "], k=rng.randrange(5)))
    real = rng.choice([1.0, 0.1, 1e22, 5e-324, rng.random()])
    time = datetime(2026, 1, 31, 12, 0, 0, rng.randrange(1, 999), timezone(timedelta(hours=2)))
    uuid = UUID(int=rng.getrandbits(127))
    leaves: list[tuple[object, object, str]] = [
        (number, number + 1, str(number)),
        (text, text + "x", json.dumps(text, ensure_ascii=False)),
        (real, real * 2, repr(real)),
        (True, 1, "true"),
        (None, "null", "null"),
        (Decimal("0.10000000000000000000010"), Decimal("0.1"), "0.10000000000000000000010"),
        (Size.SMALL, Size.LARGE, '"s"'),
        (uuid, UUID(int=uuid.int + 1), f'"{uuid}"'),
        (time, time + timedelta(microseconds=1), f'"{time.isoformat()}"'),
        (date(2026, 1, 31), date(2026, 2, 1), '"2026-01-31"'),
    ]
    if depth > 2 or rng.random() < 0.4:
        return rng.choice(leaves)
    one, other, inner = sample(rng, depth + 1)
    return rng.choice(
        [
            ([one], [other], f"[{inner}]"),
            ([one], [one, one], f"[{inner}]"),
            (Pair(one, 2), Pair(other, 2), f"[{inner},2]"),
            (Order(one), Order(other), f'{{"item":{inner}}}'),
            ({"b": 0, 1: one}, {"b": 0, 1: other}, f'{{"b":0,"1":{inner}}}'),
            ({"__proto__": one}, {"__proto__": other}, f'{{"__proto__":{inner}}}'),
            (frozendict(a=one), frozendict(a=other), f'{{"a":{inner}}}'),
        ]
    )


def test_a_value_matches_itself_and_no_changed_one(ottla: Broker) -> None:
    rng = random.Random(SEED)
    for offset in range(150):
        value, changed, text = sample(rng)
        about = f"seed {SEED}: {value!r}"
        ottla.produce("values", {"value": value})
        found = ottla.records("values", {"offset": offset, "value": value})
        # Text is stored without quotes.
        expected = json.loads(text) if text.startswith('"') or text == "null" else text
        assert [record.value for record in found] == [expected], about
        assert ottla.records("values", {"offset": offset, "value": changed}) == [], about


@dataclass
class Nothing:
    pass


@pytest.mark.parametrize(
    "value", [object(), {1, 2}, float("nan"), "\ud800", {1: "a", "1": "b"}, {"a": b"x"}, Nothing(), int, {(1, 2): 3}]
)
def test_a_value_that_would_lose_something_is_refused(ottla: Broker, value: object) -> None:
    with pytest.raises((TypeError, ValueError)):
        ottla.produce("orders", {"value": value})
    with pytest.raises((TypeError, ValueError)):
        ottla.wait_for_records("orders", {"value": value}, count=0)


def test_a_template_is_no_list_of_records(ottla: Broker) -> None:
    with pytest.raises(TypeError, match="Template"):
        ottla.produce("orders", t"tea")


class Bill(BaseModel):
    drink: str = Field(serialization_alias="Drink")
    total: int = Field(default=0, exclude_if=lambda total: total == 0)
    note: str = Field(default="", exclude=True)


def test_a_model_that_leaves_out_a_field_is_no_match(ottla: Broker) -> None:
    ottla.produce("bills", Bill(drink="tea", total=5), Bill(drink="tea"))
    assert [each.offset for each in ottla.records("bills", Bill(drink="tea", total=5))] == [0]
    for value in (Bill(drink="tea"), Order([Bill(drink="tea")])):
        with pytest.raises(ValueError, match=r"leaves out value.*\.total"):
            ottla.wait_for_records("bills", value)


def test_serializers_make_the_bytes_of_records_and_matches(ottla: Broker) -> None:
    serializers: Any = {"key_serializer": IntegerSerializer(), "value_serializer": lambda order: order.item.upper()}
    ottla.produce("orders", {"key": 7, "value": Order("tea")}, Order("cola"), **serializers)
    [record] = ottla.wait_for_records("orders", {"key": 7}, **serializers)
    assert (record.key_bytes, record.value) == (struct.pack(">i", 7), "TEA")
    assert [each.offset for each in ottla.records("orders", Order("cola"), **serializers)] == [1]


def test_a_match_can_be_a_pattern_or_a_function_with_a_verdict(ottla: Broker) -> None:
    ottla.produce("orders", "Coffee", {"value": {"count": 3}})
    assert [each.offset for each in ottla.records("orders", re.compile("^coffee$", re.IGNORECASE))] == [0]
    assert [each.offset for each in ottla.records("orders", {"value": {"count": lambda n: n > 2}})] == [1]
    assert [each.offset for each in ottla.records("orders", {"value": lambda text: text.endswith("}")})] == [1]

    async def is_tea(_: object) -> bool:
        return False

    for wrong in (is_tea, lambda record: record.value.startswith, lambda record: None):
        with pytest.raises(TypeError, match="a function in a match must"):
            ottla.wait_for_records("orders", wrong)


def test_a_plain_number_stays_milliseconds_with_a_warning(ottla: Broker) -> None:
    with pytest.warns(FutureWarning, match="milliseconds.*timedelta") as caught:
        assert ottla.advance_clock(86400).ahead == timedelta(milliseconds=86400)  # type: ignore[arg-type]
    assert caught[0].filename == __file__

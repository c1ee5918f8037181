import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Turbulence:
    """What turbulence has done."""

    seed: int
    faults: list[dict[str, Any]]
    """A rule for each changed request, newest first. `add_fault(**rule)` with each changes the same requests."""
    omitted: int
    """The number of later changes that `faults` lacks."""


def turbulence_of(answer: Mapping[str, Any]) -> Turbulence:
    faults = [
        {re.sub("(?=[A-Z])", "_", name).lower(): value for name, value in rule.items()} for rule in answer["faults"]
    ]
    return Turbulence(answer["seed"], faults, answer["omitted"])

"""Warnings that point to the line of the test."""

import inspect
import warnings
from contextvars import ContextVar


class OttlaWarning(UserWarning):
    """The broker or a fixture has found a probable mistake in a test."""


collected: ContextVar[list[Warning] | None] = ContextVar("ottla warnings", default=None)
"""Set in the thread of an asynchronous call, whose stack does not have the test."""


def warn(warning: Warning) -> None:
    if (later := collected.get()) is not None:
        later.append(warning)
        return
    frame, level = inspect.currentframe(), 1
    while frame is not None and frame.f_globals.get("__package__") == __package__:
        frame, level = frame.f_back, level + 1
    warnings.warn(warning, stacklevel=level)

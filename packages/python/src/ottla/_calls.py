"""The asynchronous calls whose result no test has got. A wait without `await` checks nothing."""

import asyncio
import threading
from collections.abc import Callable
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any

cancellation: ContextVar[threading.Event | None] = ContextVar("ottla cancellation", default=None)
"""Set in the thread of a call."""


def raise_if_cancelled() -> None:
    """A thread cannot be cancelled, and must not give the records of a later test to the functions of its match."""
    if (event := cancellation.get()) is not None and event.is_set():
        raise asyncio.CancelledError


@dataclass(eq=False)
class Call:
    name: str
    brokers: tuple[object, ...]
    """The broker of the call, and those that it is a fork of."""
    task: asyncio.Task[Any] | None = None
    """None until the call begins."""

    @property
    def is_ignored(self) -> bool:
        # asyncio has no public way to ask whether the exception of a task was retrieved.
        return self.task is None or getattr(self.task, "_log_traceback", False)


open_calls: set[Call] = set()
"""Those that have not begun, and those whose condition was false. A test can still await or cancel a running one."""


def check_awaited(is_due: Callable[[Call], bool]) -> None:
    __tracebackhide__ = True
    due = list(filter(is_due, open_calls.copy()))
    open_calls.difference_update(due)
    if ignored := [call for call in due if call.is_ignored]:
        # This also keeps asyncio from logging the failures in a later test.
        causes = [call.task.exception() for call in ignored if call.task is not None]
        names = ", ".join(sorted(call.name for call in ignored))
        raise RuntimeError(f"the test did not await {names}") from next(iter(causes), None)

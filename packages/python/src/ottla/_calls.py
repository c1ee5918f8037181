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
    failure: Exception | None = None

    @property
    def is_running(self) -> bool:
        return self.task is not None and self.failure is None

    @property
    def has_delivered_failure(self) -> bool:
        # asyncio has no public way to ask whether the exception of a task was retrieved.
        return self.failure is not None and not getattr(self.task, "_log_traceback", False)

    def silence(self) -> None:
        """Otherwise asyncio logs the failure again, in the test during which the task is collected."""
        if self.task is None:
            return
        if not self.task.done():
            self.task.add_done_callback(lambda _: self.silence())
        elif not self.task.cancelled():
            self.task.exception()


open_calls: set[Call] = set()
"""Those that have not begun, are running or have failed."""


def check_awaited(is_due: Callable[[Call], bool]) -> None:
    __tracebackhide__ = True
    due = list(filter(is_due, open_calls.copy()))
    open_calls.difference_update(due)
    if ignored := [call for call in due if not call.has_delivered_failure]:
        for call in ignored:
            call.silence()
        cause = next((call.failure for call in ignored if call.failure is not None), None)
        raise RuntimeError(f"the test did not await {', '.join(sorted(call.name for call in ignored))}") from cause

"""The asynchronous calls whose result no test has got. A wait without `await` checks nothing."""

import asyncio
import gc
import logging
import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from ._warnings import OttlaWarning, warn

cancellation: ContextVar[threading.Event | None] = ContextVar("ottla cancellation", default=None)
"""Set in the thread of a call."""


def raise_if_cancelled() -> None:
    """A thread cannot be cancelled, and must not give the records of a later test to the functions of its match."""
    if (event := cancellation.get()) is not None and event.is_set():
        raise asyncio.CancelledError


class Waiter(asyncio.Future[None]):
    """What a task awaits during a call. The cancellation of the task cancels it at once."""

    is_abandoned = False
    """Whether it was cancelled from outside of the loop, as `asyncio.run` does with the tasks that a test has left."""

    def cancel(self, msg: object = None) -> bool:
        if not self.done():
            self.is_abandoned = not self.get_loop().is_running()
        return super().cancel(msg)

    def wake(self, _: object) -> None:
        """For any thread. The loop may be closed."""
        with suppress(RuntimeError):
            self.get_loop().call_soon_threadsafe(self._finish)

    def _finish(self) -> None:
        if not self.done():
            self.set_result(None)


def _are_only_calls_left() -> bool:
    """For the task of a call. The task that has made it can be a helper of a test that still runs."""
    return len({getattr(task.get_coro(), "cr_code", None) for task in asyncio.all_tasks()}) == 1


class Call:
    def __init__(self, name: str, brokers: tuple[object, ...]) -> None:
        self.name = name
        self.brokers = brokers
        """The broker of the call, and those that it is a fork of."""
        self.is_check = name.startswith(("wait", "assert", "check"))
        self.task: asyncio.Task[Any] | None = None
        """None until the call begins."""
        self.is_late = False
        """Whether it began after the end of all other tasks, as in a `gather` in the last line of a test."""
        self.failure: Exception | None = None
        self.is_failure_lost = False
        self._is_cut_off = False
        self._waiter: Waiter | None = None
        self._maker: asyncio.Task[Any] | None = None
        with suppress(RuntimeError):
            self._maker = asyncio.current_task()

    @property
    def is_unfinished(self) -> bool:
        """Whether it still runs, or was ended by the stop of its broker or loop."""
        waiter = self._waiter
        return self._is_cut_off or (waiter is not None and (waiter.is_abandoned or not waiter.done()))

    def begin(self) -> Waiter:
        self.task = asyncio.current_task()
        self.is_late = self._maker is not None and self._maker.done() and _are_only_calls_left()
        self._waiter = Waiter()
        self._waiter.add_done_callback(self._forget)
        if not self.is_check:
            open_calls.discard(self)
        return self._waiter

    def fail(self, failure: Exception, *, is_cut_off: bool) -> None:
        self.failure = failure
        self._is_cut_off = is_cut_off
        open_calls.add(self)

    def _forget(self, _: object) -> None:
        """Runs before the task continues, so before `fail`."""
        if not self.is_unfinished:
            open_calls.discard(self)


open_calls: set[Call] = set()
"""Those that have not begun, those that have failed, and unfinished checks."""


def _note_lost_failure(record: logging.LogRecord) -> bool:
    """asyncio logs the exception of a future that is collected before anyone has retrieved it."""
    if record.exc_info and "never retrieved" in str(record.msg):
        for call in open_calls.copy():
            call.is_failure_lost |= call.failure is record.exc_info[1]
    return True


logging.getLogger("asyncio").addFilter(_note_lost_failure)


def _with_unseen_failure(calls: list[Call]) -> list[Call]:
    """`gather` and `shield` move the failure of a task to another future, to which the task has no reference."""
    failed = [call for call in calls if call.failure is not None]
    holders = gc.get_referrers(*(call.failure for call in failed)) if failed else []
    # Only the private attribute tells whether the exception of a live future was retrieved. Retrieving it here keeps
    # asyncio from logging it in a later test.
    unseen = {
        each: each.exception()
        for each in (*holders, *(call.task for call in failed))
        if isinstance(each, asyncio.Future) and getattr(each, "_log_traceback", False)
    }
    return [call for call in failed if call.is_failure_lost or call.task in unseen or call.failure in unseen.values()]


def check_awaited(is_due: Callable[[Call], bool]) -> None:
    __tracebackhide__ = True
    due = list(filter(is_due, open_calls.copy()))
    # While the calls are open, because a future can be collected at any time.
    unseen = _with_unseen_failure(due)
    open_calls.difference_update(due)
    left = unseen + [call for call in due if call.task is None or (call.is_unfinished and call.failure is None)]
    # A correct test can leave a wait behind, such as the slower one of a race.
    if ignored := [call for call in left if call.is_late or not call.is_unfinished]:
        cause = next((call.failure for call in ignored if call.failure is not None), None)
        raise RuntimeError(f"the test did not await {_names(ignored)}") from cause
    if left:
        warn(OttlaWarning(f"a test ended before {_names(left)} had a result; await its task, or cancel it"))


def _names(calls: list[Call]) -> str:
    return ", ".join(sorted(call.name for call in calls))

"""Checks the reads of brokers that a test never stops."""

import atexit
import os
import sys
from typing import Protocol

from ._control import OttlaError
from ._process import Process


class _Broker(Protocol):
    _process: Process

    def _check_at_end(self) -> None: ...


unchecked: set[_Broker] = set()
"""The brokers with a read since their last `check_reads`."""


def check_all() -> None:
    __tracebackhide__ = True
    for broker in unchecked.copy():
        broker._check_at_end()


@atexit.register
def _check_at_exit() -> None:
    try:
        check_all()
    except OttlaError as error:
        # Ctrl-C ends the broker too.
        if isinstance(getattr(sys, "last_value", None), KeyboardInterrupt):
            return
        sys.stdout.flush()
        print(f"ottla: {error}", file=sys.stderr, flush=True)
        # An exception would leave the exit code at 0.
        os._exit(1)

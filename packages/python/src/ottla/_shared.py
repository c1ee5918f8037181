"""The process that starts brokers on request, so that only the first one waits for Node."""

import io
import json
import os
import re
import subprocess
import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, TextIO

from ._unmocked import Channel
from ._warnings import OttlaWarning, warn

STOP_SECONDS = 30.0
"""A process that does not react in this time is killed."""


def kill(child: subprocess.Popen[Any], reader: threading.Thread) -> None:
    """For a process that has not reacted in time. The filters of a test can raise the warning."""
    text = f"the process has not reacted for {STOP_SECONDS:g} s, and was killed with all its brokers"
    child.kill()
    child.wait()
    reader.join()
    warn(OttlaWarning(text))


class _Child(subprocess.Popen[bytes]):
    def __del__(self) -> None:
        """Gives no ResourceWarning, because the child is meant to end after this process."""


class Connection:
    """The input and the output of one broker in a shared process."""

    def __init__(self, channel: Channel, owner: _Child) -> None:
        self.output: TextIO = io.TextIOWrapper(io.BufferedReader(channel), encoding="utf-8", errors="replace")
        self._channel = channel
        self.child = owner
        self._pid = os.getpid()

    def stop(self, reader: threading.Thread) -> None:
        """`reader` ends with the output, and closes the channel."""
        # A forked copy of this process does not own the broker.
        if os.getpid() != self._pid:
            self._channel.close()
            return
        with suppress(OSError):
            self._channel.end_input()
        reader.join(STOP_SECONDS)
        if reader.is_alive():
            kill(self.child, reader)


class _Shared:
    """`ottla start --on-request`. It ends after its standard input and its last broker."""

    def __init__(self, command: Sequence[str], variables: Mapping[str, str]) -> None:
        # A file object would give a ResourceWarning at the end.
        read_end, self._input = os.pipe()
        try:
            self.child = _Child(
                [*command, "start", "--on-request"],
                stdin=read_end,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                env=variables,
            )
        except BaseException:
            self.release()
            raise
        finally:
            os.close(read_end)
        self._port = 0
        self._token = ""

    def wait_until_ready(self) -> None:
        assert self.child.stdout is not None
        limit = threading.Timer(STOP_SECONDS, self.child.kill)
        limit.start()
        try:
            with self.child.stdout as lines:
                for line in lines:
                    if found := re.match(rb"Ottla takes requests on port (\d+) with the token (\w+)", line):
                        self._port, self._token = int(found[1]), found[2].decode()
                        return
        finally:
            limit.cancel()
            limit.join()

    def open(self, request: str) -> Connection | None:
        """None if the process has ended, hangs or refuses the request."""
        # Another program can have the port of a process that has ended.
        if self._port == 0 or self.child.poll() is not None:
            return None
        channel = None
        connection = None
        try:
            channel = Channel("127.0.0.1", self._port, STOP_SECONDS)
            channel.send(f"{self._token}{request}\n".encode())
            # Without a buffer, which would take the first output of the broker.
            if channel.readline() == b"accepted\n":
                channel.seconds = None
                connection = Connection(channel, self.child)
        except TimeoutError:
            self.child.kill()
        except OSError:
            pass
        finally:
            if connection is None and channel is not None:
                channel.close()
        return connection

    def release(self) -> None:
        os.close(self._input)


class _Keeper:
    """Has the process for the next start."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._shared: _Shared | None = None
        self._released: list[_Child] = []

    def request(self, command: Sequence[str], flags: Sequence[str], variables: Mapping[str, str]) -> Connection | None:
        """None if no shared process takes the request."""
        try:
            folder = os.getcwd()
        except OSError:
            return None
        pairs = [f"{name}={value}" for name, value in variables.items()]
        request = json.dumps({"flags": list(map(os.fsdecode, flags)), "variables": pairs, "folder": folder})
        with self._lock:
            self._released = [child for child in self._released if child.poll() is None]
            connection = None
            try:
                connection = None if self._shared is None else self._shared.open(request)
            finally:
                # Also after the timeout of a test, because the next one would wait for the same process.
                if connection is None:
                    self._release()
            if connection is not None:
                return connection
            self._shared = _Shared(command, variables)
            self._shared.wait_until_ready()
            return self._shared.open(request)

    def forget(self) -> None:
        """For a forked copy of this process, in which no thread would release the lock."""
        self._lock = threading.Lock()
        self._release()

    def _release(self) -> None:
        shared, self._shared = self._shared, None
        if shared is not None:
            shared.release()
            self._released.append(shared.child)


keeper = _Keeper()
if sys.platform != "win32":
    os.register_at_fork(after_in_child=keeper.forget)

"""The way to the broker past the tools that replace sockets, HTTP or files in a test."""

import _socket
import io
import os
import selectors
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any


class Channel(io.RawIOBase):
    """A TCP connection. HTTPretty, Mocket and pytest-socket replace the module socket, but not `_socket` below it."""

    def __init__(self, host: str, port: int, seconds: float) -> None:
        self.seconds: float | None = seconds
        """How long a read may wait."""
        self._socket = _connect(host, port, seconds)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        # Under gevent, a selector lets other greenlets run, and `_socket` does not.
        with selectors.DefaultSelector() as selector:
            selector.register(self._socket, selectors.EVENT_READ)
            if not selector.select(self.seconds):
                raise TimeoutError("timed out")
        return self._socket.recv_into(buffer)

    def send(self, data: bytes) -> None:
        self._socket.sendall(data)

    def end_input(self) -> None:
        self._socket.shutdown(_socket.SHUT_WR)

    def makefile(self, mode: str) -> io.BufferedReader:
        """For `HTTPResponse`."""
        return io.BufferedReader(self)

    def close(self) -> None:
        # It is missing after a failed connect.
        if hasattr(self, "_socket"):
            self._socket.close()
        super().close()


def _connect(host: str, port: int, seconds: float) -> _socket.socket:
    failure = OSError(f"{host} has no address")
    for family, kind, protocol, _, address in _socket.getaddrinfo(host, port, 0, _socket.SOCK_STREAM):
        opened = _socket.socket(family, kind, protocol)
        try:
            opened.settimeout(seconds)
            opened.connect(address)
        except OSError as error:
            opened.close()
            failure = error
        else:
            return opened
    raise failure


@contextmanager
def real_files() -> Iterator[None]:
    """Pauses pyfakefs, which replaces the name `os` in every module with an object that has its file system."""
    fake = getattr(os, "filesystem", None)
    if fake is None:
        yield
        return
    fake.pause()
    try:
        yield
    finally:
        fake.resume()

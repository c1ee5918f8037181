"""A broker that another process has started."""

import os
import threading
from urllib.parse import urlsplit

from ._broker import Broker
from ._control import Control, OttlaError
from ._process import Process


class _OtherProcess(Process):
    """Stands for the process of the broker. Stopping it only ends the use of the broker."""

    def __init__(self, keys: str | None) -> None:
        self.keys = keys
        self.ended = threading.Event()

    @property
    def is_running(self) -> bool:
        return not self.ended.is_set()

    @property
    def has_died(self) -> bool:
        return False

    @property
    def output(self) -> str:
        return ""

    def stop(self) -> None:
        self.ended.set()

    def kill(self) -> None:
        self.ended.set()


def attach(url: str | None = None, *, token: str | None = None) -> Broker:
    """Attaches to the broker of `ottla run`, `ottla hunt` or `ottla start --control`. `stop` leaves it running.

    Args:
        url: the address of the control API. The default is the variable OTTLA_CONTROL_URL.
        token: that of --control-token. The default is the variable OTTLA_CONTROL_TOKEN.
    """
    # With --secure, `ottla run` names a file in the folder of the keys.
    keys = os.path.dirname(os.environ.get("OTTLA_COMMAND_CONFIG", "")) if url is None else ""
    url = url or os.environ.get("OTTLA_CONTROL_URL")
    if not url:
        raise OttlaError(
            "there is no broker to attach to, because OTTLA_CONTROL_URL is not set: "
            "run the tests with `ottla run -- COMMAND`, or give the url of a broker with --control"
        )
    address = urlsplit(url if "://" in url else f"http://{url}")
    process = _OtherProcess(keys if keys and os.path.exists(os.path.join(keys, "librdkafka.conf")) else None)
    control = Control(
        address.port or 80,
        process.ended,
        host=address.hostname or "",
        token=token or os.environ.get("OTTLA_CONTROL_TOKEN"),
    )
    try:
        return Broker(process, control)
    except OttlaError as error:
        raise OttlaError(f"cannot attach to {url}: {error}", error.code) from error

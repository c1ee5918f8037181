"""The options of a broker."""

import json
import os
from collections.abc import Sequence
from typing import Literal, get_args

from ._broker import Broker, topic_json
from ._control import Control
from ._options import check_options
from ._process import Process
from ._security import SignIn
from ._unmocked import real_files
from ._values import Configs, Topic

type _Path = str | os.PathLike[str]


def start(
    *,
    topics: Sequence[str | Topic] = (),
    brokers: int | None = None,
    controllers: int | None = None,
    config: Configs | None = None,
    contents: _Path | Sequence[_Path] = (),
    schema_registry: bool = False,
    proxy: bool = False,
    security: bool | SignIn = False,
    remote_storage: bool | _Path = False,
    release: str | None = None,
    strict: bool = False,
    turbulence: int | Literal["random"] | None = None,
    port: int = 0,
    data_dir: _Path | None = None,
    flags: Sequence[str] = (),
) -> Broker:
    """Starts a broker on a free port, with its data in memory. Use it in a `with` statement, or call `stop`.

    Args:
        topics: names or `Topic`s to create, to which `reset` returns.
        brokers: starts a cluster of this size.
        controllers: starts a cluster with this number of controllers, and by default three brokers.
        config: broker configs of Apache Kafka.
        contents: JSON files with topics, records, users and groups, to which `reset` returns.
        proxy: starts the HTTP proxy, whose address is `proxy_url` of the broker.
        security: True requires TLS and a password, and a word such as "mtls" that way of signing in.
            `client_config` and `security` of the broker have what clients need.
        remote_storage: for tiered topics: True for one in memory, a folder, or s3://bucket/prefix.
        release: offers the APIs of an older Apache Kafka, such as "2.8".
        strict: turns off the intended differences from Apache Kafka.
        turbulence: the seed of turbulence, which begins again after `clear` and `reset`.
        flags: other flags of `ottla start`.
    """
    check_options(locals())
    config = config or {}
    words = [
        "--memory" if data_dir is None else f"--data-dir={os.fspath(data_dir)}",
        "--schema-registry-port=0" if schema_registry else "--no-schema-registry",
        *(f"--config={name}={_config_text(each)}" for name, each in config.items()),
        *(f"--contents={file}" for file in files_of(contents)),
        *(f"--topics={json.dumps(topic_json(topic), default=dict)}" for topic in topics),
    ]
    if "listeners" not in config or port != 0:
        words += ["--host=localhost", f"--port={port}"]
    if "ottla.metrics.listener" not in config:
        words.append("--no-metrics")
    if brokers is not None or controllers is not None:
        words.append(f"--brokers={3 if brokers is None else brokers}")
    if controllers is not None:
        words.append(f"--controllers={controllers}")
    if remote_storage is not False:
        words.append(f"--remote-storage={'memory' if remote_storage is True else os.fspath(remote_storage)}")
    if release is not None:
        words.append(f"--as={release}")
    if proxy:
        words.append("--proxy-port=0")
    if strict:
        words.append("--strict")
    if turbulence is not None:
        words.append(f"--turbulence={turbulence}")
    if is_word := security in get_args(SignIn.__value__):
        words.append(f"--sign-in={security}")
    process = Process([*words, *flags], is_secure=bool(security) and not is_word)
    try:
        with real_files():
            broker = Broker(process, Control(process.control_port, process.ended))
        if broker._has_warnings_of_start:
            broker.report_warnings()
    except BaseException:
        process.stop()
        raise
    return broker


def files_of(contents: _Path | Sequence[_Path]) -> list[str]:
    return [os.fspath(file) for file in ([contents] if isinstance(contents, str | os.PathLike) else contents)]


def _config_text(value: object) -> str:
    if isinstance(value, list | tuple):
        return ",".join(map(_config_text, value))
    return str(value).lower() if isinstance(value, bool) else str(value)

"""`pytest --ottla-compose`: the fixtures of pytest-docker, served by `ottla start --compose`."""

import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

import pytest
from pytest_docker.plugin import DockerComposeExecutor, Services, containers_scope

from ._broker import Broker
from ._control import Control, OttlaError
from ._process import Process
from ._start import files_of
from ._warnings import OttlaWarning, warn


class _Compose:
    """Replaces the object with which `Services` runs Docker Compose."""

    def __init__(self, published: Mapping[str, Mapping[str, int]], real: DockerComposeExecutor) -> None:
        self._ports = published
        self._real = real

    def execute(self, subcommand: str, **options: Any) -> Any:
        asked = re.fullmatch(r"port (\S+) (\d+)", subcommand)
        if asked is None or asked[1] not in self._ports:
            return self._real.execute(subcommand, **options)
        if port := self._ports[asked[1]].get(asked[2]):
            return f"127.0.0.1:{port}".encode()
        raise OttlaError(
            f'{asked[1]} has no fixed port on the host for {asked[2]}; write "PORT:{asked[2]}" in its ports'
        )


def _commands(given: Any) -> list[str]:
    """The fixtures of pytest-docker give one command, several, or none."""
    return [given] if isinstance(given, str) and given else list(given or [])


@pytest.fixture(scope=containers_scope)
def docker_ip() -> str:
    return "127.0.0.1"


@pytest.fixture(scope=containers_scope)
def docker_services(
    docker_compose_command: str,
    docker_compose_file: Any,
    docker_compose_project_name: str,
    docker_setup: Any,
    docker_cleanup: Any,
) -> Iterator[Services]:
    files = files_of(docker_compose_file)
    # The file can refer to any variable, and its brokers read none of them.
    variables = {**os.environ, "COMPOSE_PROJECT_NAME": docker_compose_project_name}
    flags = [*(f"--compose={file}" for file in files), "--with-services", "--memory"]
    if any({"build", "--build"} & set(command.split()) for command in _commands(docker_setup)):
        flags.append("--build")
    real = DockerComposeExecutor(docker_compose_command, files, docker_compose_project_name)
    process = Process(flags, variables=variables)
    report = process.ready["compose"]
    try:
        for line in report["omissions"]:
            warn(OttlaWarning(line))
        Broker(process, Control(process.control_port, process.ended)).report_warnings()
        yield Services(_Compose(report["published"], real))
    finally:
        process.stop()
        # Ottla only stops the containers. A file with Kafka alone needs no Docker.
        if report["started"]:
            for command in _commands(docker_cleanup):
                real.execute(command)

"""The credentials of a broker that was started with `security=True`."""

import ssl
from dataclasses import dataclass, field
from pathlib import Path


@dataclass(frozen=True)
class Security:
    """Clients use SASL_SSL with the mechanism PLAIN, unless configs change that: `client_config` has both."""

    username: str
    password: str = field(repr=False)
    ca_file: str
    """The certificate that clients must trust, PEM. The file exists until the broker stops."""

    def ssl_context(self) -> ssl.SSLContext:
        """For aiokafka, kafka-python and the schema registry."""
        return ssl.create_default_context(cafile=self.ca_file)


def client_settings(folder: str) -> dict[str, str]:
    """Reads the settings for librdkafka that `--secure` has written."""
    lines = Path(folder, "librdkafka.conf").read_text("utf-8").splitlines()
    return dict(line.split("=", 1) for line in lines)

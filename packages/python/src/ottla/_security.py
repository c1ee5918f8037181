"""The credentials of a broker that was started with `security`."""

import ssl
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal

type SignIn = Literal["none", "tls", "plain", "scram-sha-256", "scram-sha-512", "oauthbearer", "mtls", "aws-msk-iam"]


@dataclass(frozen=True)
class Security:
    """Clients use SASL_SSL with the mechanism PLAIN, unless `security` or configs change that: see `client_config`."""

    username: str
    """Also the client id of "oauthbearer", and the access key id of "aws-msk-iam". Empty without SASL."""
    password: str = field(repr=False)
    ca_file: str
    """The certificate that clients must trust, PEM. The file exists until the broker stops."""
    key_file: str | None = None
    """The key and the certificate of a client, with "mtls"."""
    token: str | None = field(default=None, repr=False)
    """A signed token, with "oauthbearer"."""
    client_config: dict[str, str] = field(default_factory=dict, repr=False, compare=False)
    """These credentials for confluent-kafka."""
    wrong: Security | None = None
    """A wrong password, an expired token or a certificate of another authority, if `security` is a word."""

    def ssl_context(self) -> ssl.SSLContext:
        """For aiokafka, kafka-python and the schema registry."""
        context = ssl.create_default_context(cafile=self.ca_file)
        if self.key_file is not None:
            context.load_cert_chain(self.key_file)
        return context


def read_security(folder: Path, bootstrap_servers: str) -> Security:
    """Reads the settings for librdkafka that `--secure` has written."""
    settings = dict(line.split("=", 1) for line in (folder / "librdkafka.conf").read_text("utf-8").splitlines())
    token, wrong = folder / "token.jwt", folder / "wrong"
    return Security(
        settings.get("sasl.username") or settings.get("sasl.oauthbearer.client.id", ""),
        settings.get("sasl.password") or settings.get("sasl.oauthbearer.client.secret", ""),
        settings["ssl.ca.location"],
        settings.get("ssl.key.location"),
        token.read_text("utf-8") if token.exists() else None,
        {**settings, "bootstrap.servers": bootstrap_servers},
        read_security(wrong, bootstrap_servers) if wrong.exists() else None,
    )

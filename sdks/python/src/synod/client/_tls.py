"""The TLS context with which a client verifies coordinators and identifies itself."""

import os
import ssl
from typing import Any, TypeAlias

from synod.errors import InvalidArgumentError

FilePath: TypeAlias = str | os.PathLike[str]


def create_context(ca: FilePath | None, cert: FilePath | None, key: FilePath | None) -> ssl.SSLContext:
    """Load the PEM files. Without `ca`, the system's authorities are trusted."""
    if bool(cert) != bool(key):
        raise InvalidArgumentError("tls_cert and tls_key belong together: give both or neither")
    try:
        context = ssl.create_default_context(cafile=ca or None)
    except OSError as error:
        raise InvalidArgumentError.for_field("tls_ca", f"can't load {ca}: {error}") from None
    if cert:
        try:
            # Without a password, OpenSSL would prompt on the terminal if the key is encrypted.
            context.load_cert_chain(cert, key, password="")
        except OSError as error:
            raise InvalidArgumentError.for_field("tls_cert", f"can't load {cert} with {key}: {error}") from None
    context.set_alpn_protocols(["http/1.1"])
    context.sslsocket_class = _RoleCheckingSocket
    context.sslobject_class = _RoleCheckingObject
    return context


def _check_role(certificate: Any) -> None:
    """Refuse the certificate of an agent or a client. A certificate without a role, such as a proxy's, is accepted."""
    for kind, name in certificate.get("subjectAltName", ()):
        if kind == "URI" and name.startswith("synod://") and not name.startswith("synod://coordinator/"):
            raise ssl.SSLCertVerificationError(
                ssl.SSL_ERROR_SSL, f"[CERTIFICATE_VERIFY_FAILED] {name} is not a coordinator"
            )


class _RoleCheckingSocket(ssl.SSLSocket):
    def do_handshake(self, *args: Any, **kwargs: Any) -> None:
        # gevent replaces the base class with one whose method takes no arguments.
        super().do_handshake(*args, **kwargs)
        _check_role(self.getpeercert())


class _RoleCheckingObject(ssl.SSLObject):
    def do_handshake(self) -> None:
        super().do_handshake()
        _check_role(self.getpeercert())

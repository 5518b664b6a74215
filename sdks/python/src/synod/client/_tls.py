"""The TLS context with which a client verifies coordinators and identifies itself."""

import os
import re
import ssl
from collections.abc import Mapping
from typing import Any, TypeAlias

from synod.errors import InvalidArgumentError

FilePath: TypeAlias = str | os.PathLike[str]

_COORDINATOR_IDENTITY = re.compile(r"synod://coordinator/[^/]+")


def create_context(ca: FilePath | None, cert: FilePath | None, key: FilePath | None) -> ssl.SSLContext:
    """Load the PEM files. Without `ca`, the system's authorities are trusted."""
    for name, path in (("tls_ca", ca), ("tls_cert", cert), ("tls_key", key)):
        if path and not isinstance(path, str | bytes | os.PathLike):
            raise InvalidArgumentError.for_wrong_type(name, "the path of a file", path)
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
    return context


def check_role(certificate: Mapping[str, Any] | None) -> None:
    """Raise `ssl.SSLCertVerificationError` unless the server's certificate is a coordinator's or has no role.

    A proxy's certificate has no role. Every connection calls this after its handshake, and before it sends anything.
    A hook in the context would not do, because eventlet and truststore bypass such hooks.
    """
    # Python returns no fields of a certificate that it has not verified.
    if not certificate:
        raise _refusal("the server's certificate was not verified")
    names = certificate.get("subjectAltName", ())
    identities = [name for kind, name in names if kind == "URI" and name.lower().startswith("synod:")]
    if len(identities) > 1:
        raise _refusal(f"the server's certificate has several roles: {', '.join(identities)}")
    if identities and not _COORDINATOR_IDENTITY.fullmatch(identities[0]):
        raise _refusal(f"{identities[0]} is not a coordinator")


def _refusal(problem: str) -> ssl.SSLCertVerificationError:
    return ssl.SSLCertVerificationError(ssl.SSL_ERROR_SSL, f"[CERTIFICATE_VERIFY_FAILED] {problem}")

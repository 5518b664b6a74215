"""Resolves a client's arguments and the environment to endpoints and credentials."""

import ipaddress
import os
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from urllib.parse import quote, urlsplit

from synod._local_cluster import DEFAULT_ADDRESSES, without_unused_defaults
from synod.client._http import Endpoint
from synod.client._tls import FilePath, TlsFiles
from synod.errors import InvalidArgumentError

_HTTP_PORT_OFFSET = 100
"""Unless it has `--http-listen`, a coordinator serves HTTP this far above its gRPC port."""
_MAX_PORT = 65_535
_DEFAULT_PORTS = {"http": 80, "https": 443}


@dataclass(frozen=True)
class Settings:
    endpoints: Sequence[Endpoint]
    token: str = field(repr=False)
    identity_token_file: str = ""
    """An absolute path. It is empty if there is a token."""
    tls_files: Sequence[str] = ()


def resolve_settings(
    address: str | Sequence[str] | None,
    *,
    token: str | None,
    identity_token_file: FilePath | None = None,
    tls_ca: FilePath | None,
    tls_cert: FilePath | None,
    tls_key: FilePath | None,
    insecure: bool | None,
) -> Settings:
    """Check the arguments. One that is None is taken from its environment variable.

    An argument takes precedence over a variable, and among those of one kind, a token takes precedence over a file.
    Only a client without any credentials uses the token of a local cluster.
    """
    env = os.environ
    if address is None:
        address = env.get("SYNOD_ADDRESS", "").strip() or DEFAULT_ADDRESSES
    if insecure is None:
        insecure = env.get("SYNOD_INSECURE", "").lower() in ("1", "true", "yes", "on")
    if token is None and identity_token_file is None:
        token, identity_token_file = env.get("SYNOD_TOKEN") or None, env.get("SYNOD_IDENTITY_TOKEN_FILE")
    uses_local_token = token is None and not identity_token_file
    token = "" if token is None else token
    tls_ca = env.get("SYNOD_TLS_CA") if tls_ca is None else tls_ca
    tls_cert = env.get("SYNOD_TLS_CERT") if tls_cert is None else tls_cert
    tls_key = env.get("SYNOD_TLS_KEY") if tls_key is None else tls_key

    if not isinstance(token, str):
        raise InvalidArgumentError.for_wrong_type("token", "a str", token)
    if not isinstance(identity_token_file, str | os.PathLike | None):
        raise InvalidArgumentError.for_wrong_type("identity_token_file", "the path of a file", identity_token_file)
    token = header_value(token.strip(), "token")

    scheme = "https" if tls_ca or tls_cert or tls_key else "http"
    addresses = without_unused_defaults([item.strip() for item in _address_list(address) if item.strip()])
    urls = [_url_of(item, scheme, insecure) for item in addresses]
    if not urls:
        raise InvalidArgumentError.for_field("address", "is empty: give at least one host:port")

    uses_tls = any(url.startswith("https:") for url in urls)
    tls = TlsFiles(tls_ca, tls_cert, tls_key) if uses_tls else None
    return Settings(
        endpoints=[_endpoint_of(url, tls, uses_local_token) for url in urls],
        token=token,
        identity_token_file=os.path.abspath(identity_token_file) if identity_token_file and not token else "",
        tls_files=[os.path.abspath(path) for path in (tls_ca, tls_cert, tls_key) if path and uses_tls],
    )


def header_value(value: object, name: str) -> str:
    """Check that an HTTP header can carry the value unchanged. The error doesn't show the value."""
    if not isinstance(value, str):
        raise InvalidArgumentError.for_wrong_type(name, "a str", value)
    if not value.isascii() or not value.isprintable() or value != value.strip():
        raise InvalidArgumentError.for_field(name, "must be a str of printable ASCII, without spaces at its ends")
    return value


def _address_list(address: object) -> list[str]:
    if isinstance(address, str):
        return address.split(",")
    if not isinstance(address, Iterable) or isinstance(address, bytes):
        raise InvalidArgumentError.for_wrong_type("address", "a str or a list", address)
    addresses = list(address)
    for index, item in enumerate(addresses):
        if not isinstance(item, str):
            raise InvalidArgumentError.for_wrong_type(f"address[{index}]", "a str", item)
    return addresses


def _url_of(address: str, scheme: str, insecure: bool) -> str:
    if "@" in address:
        raise InvalidArgumentError.for_field("address", "must not contain credentials: use `token`")
    malformed = InvalidArgumentError.for_field("address", f"{address!r} is neither host:port nor an http(s) URL")
    is_url = "://" in address
    try:
        url = urlsplit(address if is_url else f"{scheme}://{address}")
        port = url.port
    except ValueError:
        raise malformed from None
    if url.scheme not in ("http", "https") or not url.hostname or url.query or url.fragment:
        raise malformed
    if " " in address or not address.isprintable():
        raise malformed
    if not is_url:
        if not port or url.path or port + _HTTP_PORT_OFFSET > _MAX_PORT:
            raise malformed
        host = url.netloc.rpartition(":")[0]
        url = url._replace(netloc=f"{host}:{port + _HTTP_PORT_OFFSET}")
    if url.scheme == "http" and not insecure and not _is_loopback(url.hostname or ""):
        raise InvalidArgumentError(
            f"refusing to call {address} without TLS, because others on the network could read and change "
            "everything: give tls_ca or an https URL, or accept the risk with insecure=True"
        )
    return url.geturl().rstrip("/")


def _endpoint_of(url: str, tls: TlsFiles | None, uses_local_token: bool) -> Endpoint:
    parts = urlsplit(url)
    host = _ascii_host(parts.hostname or "")
    default_port = _DEFAULT_PORTS[parts.scheme]
    port = default_port if parts.port is None else parts.port
    name = f"[{host}]" if ":" in host else host
    return Endpoint(
        url=url,
        host=host,
        port=port,
        host_header=name if port == default_port else f"{name}:{port}",
        base_path=quote(parts.path, safe="/%:@!$&'()*+,;="),
        tls=tls if parts.scheme == "https" else None,
        uses_local_token=uses_local_token and parts.scheme == "http",
    )


def _ascii_host(host: str) -> str:
    try:
        encoded = host.encode("idna")
        # Python's codec follows the standard of 2003, which turns straße.example into another host, strasse.example.
        if not host.isascii() and encoded.decode("idna") != host:
            raise InvalidArgumentError.for_field("address", f"write {host!r} in its ASCII form, with xn--")
    except UnicodeError:
        raise InvalidArgumentError.for_field("address", f"{host!r} is not a valid host name") from None
    return encoded.decode()


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"

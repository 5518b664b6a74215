"""Encodes HTTP/1.1 requests and parses responses. This module does no I/O."""

import socket
import sys
import zlib
from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

import httptools

from synod._local_cluster import local_token
from synod.client._tls import TlsFiles
from synod.errors import InvalidArgumentError

_METHODS_WITH_BODY = frozenset({"POST", "PUT", "PATCH"})
_MAX_HEAD_BYTES = 100 * 1024
_GZIP_OR_DEFLATE = zlib.MAX_WBITS + 32
"""Makes zlib recognize either format by its first bytes."""


class TransportError(Exception):
    """A connection has failed, or the server's answer is not HTTP."""

    late_seconds: float | None = None
    """For a timeout in an event loop, how long after its time the loop has noticed it."""


class ConnectError(TransportError):
    """No connection could be opened, so the request was not sent."""


class TransportTimeout(TransportError):
    """The server stayed silent on an open connection."""


@dataclass(frozen=True)
class Endpoint:
    """Where a coordinator, or a proxy in front of it, serves HTTP."""

    url: str
    host: str
    port: int
    host_header: str
    base_path: str
    tls: TlsFiles | None
    """None if the endpoint doesn't use TLS."""
    uses_local_token: bool = False

    def local_token_for(self, connected: socket.socket) -> str:
        """Return the token of the local cluster that a new connection has reached, if any. Raises `OSError`."""
        return local_token(self.host, self.port, connected.getpeername()[0]) if self.uses_local_token else ""


class HttpRequest(NamedTuple):
    """One try of a call. The timeouts limit how long the server may stay silent, and None means no limit."""

    data: bytes
    send_seconds: float | None
    """The timeout for connecting, and for sending."""
    receive_seconds: float | None


def encode_request(endpoint: Endpoint, method: str, target: str, headers: Mapping[str, str], body: bytes) -> bytes:
    """`target` is the path with its query, already percent-encoded."""
    lines = [f"{method} {endpoint.base_path}{target} HTTP/1.1", f"Host: {endpoint.host_header}"]
    for name, value in headers.items():
        if not value.isascii() or not value.isprintable():
            raise InvalidArgumentError(f"the header {name} must be printable ASCII")
        lines.append(f"{name}: {value}")
    if body or method in _METHODS_WITH_BODY:
        lines.append(f"Content-Length: {len(body)}")
    return "\r\n".join(lines).encode("ascii") + b"\r\n\r\n" + body


def with_token(request: bytes, token: str) -> bytes:
    """Add the header with a token to an encoded request."""
    return request.replace(b"\r\n", f"\r\nAuthorization: Bearer {token}\r\n".encode("ascii"), 1)


class Response:
    """A response that fills up as `feed` gets its bytes. The parser calls the methods that start with `on_`."""

    def __init__(self) -> None:
        self.status = 0
        self.reason = ""
        self.has_head = False
        self.is_complete = False
        self.keeps_connection = False
        """Whether the response is complete, and its connection can carry another request."""
        self._headers: dict[bytes, bytes] = {}
        self._head_bytes = 0
        self._chunks: list[bytes] = []
        self._decompressor: zlib._Decompress | None = None
        self._has_second_response = False
        self._parser = httptools.HttpResponseParser(self)

    def feed(self, data: bytes) -> None:
        """Parse the next bytes. No bytes mean that the server has closed the connection. Raises `TransportError`."""
        if not data:
            self._connection_closed()
            return
        self._parse(data)
        if self._has_second_response:
            raise TransportError("there are two responses to one request")
        if not self.has_head:
            self._head_bytes += len(data)
            if self._head_bytes > _MAX_HEAD_BYTES:
                raise TransportError("the answer's headers are too long")

    def header(self, name: str) -> str:
        """Return a header's value, or an empty string if the response doesn't have it."""
        return self._headers.get(name.lower().encode(), b"").decode("latin-1")

    def take_body(self) -> bytes:
        """Return the part of the body that has arrived since the last call. Raises `TransportError`."""
        body = b"".join(self._chunks)
        self._chunks.clear()
        try:
            return self._decompressor.decompress(body) if self._decompressor else body
        except zlib.error as error:
            raise TransportError(f"the answer can't be decompressed: {error}") from None

    def on_message_begin(self) -> None:
        self._has_second_response = self.is_complete
        # An interim response, such as 103 Early Hints, may have come first.
        self.reason = ""
        self._headers.clear()

    def on_status(self, text: bytes) -> None:
        self.reason += text.decode("latin-1")

    def on_header(self, name: bytes, value: bytes) -> None:
        self._headers[name.lower()] = value

    def on_headers_complete(self) -> None:
        self.status = self._parser.get_status_code()
        self.has_head = self.status >= 200
        # The client asks for no compression, but a proxy may compress all the same.
        if self._headers.get(b"content-encoding", b"").lower() in (b"gzip", b"deflate"):
            self._decompressor = zlib.decompressobj(_GZIP_OR_DEFLATE)

    def on_body(self, chunk: bytes) -> None:
        self._chunks.append(chunk)

    def on_message_complete(self) -> None:
        if self.has_head:
            self.is_complete = True
            self.keeps_connection = self._parser.should_keep_alive()

    def _parse(self, data: bytes) -> None:
        callers_error = sys.exc_info()[1]
        try:
            self._parser.feed_data(data)
        except httptools.HttpParserCallbackError as error:
            # The callbacks never fail, so a signal handler has interrupted one, as with KeyboardInterrupt. httptools
            # passes that exception as the context, which Python overwrites if the caller is in an `except` block.
            if error.__context__ is None or error.__context__ is callers_error:
                raise InterruptedError("a signal handler raised an exception during the call") from error
            raise error.__context__ from None
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as error:
            raise TransportError(f"the answer is not valid HTTP: {error}") from None

    def _connection_closed(self) -> None:
        if not self.has_head:
            raise TransportError("the server closed the connection without an answer")
        if b"content-length" in self._headers or b"transfer-encoding" in self._headers:
            raise TransportError("the server closed the connection in the middle of its answer")
        # A body without an announced length ends with its connection.
        self.is_complete = True

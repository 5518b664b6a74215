"""TLS for the blocking client, on top of any kind of socket.

`SSLContext.wrap_socket` fails if gevent or eventlet has patched the `ssl` module since the context was created, as in
a worker of gunicorn with `--preload`. A new context would need the key file, which that worker may have no right to
read. `wrap_bio` only encrypts, and leaves all waiting to the socket, so it works with patches made at any time.
"""

import socket
import ssl
from collections.abc import Callable
from typing import Any, TypeVar

from synod.client._sockets import READ_BYTES

Result = TypeVar("Result")

_MAX_WRITE_BYTES = 64 * 1024
"""A large request is encrypted piece by piece, and the socket's timeout applies to each piece."""


class TlsSocket:
    """Has the methods of a socket that send and receive. They raise `OSError`, and obey the timeout of `connected`."""

    def __init__(self, connected: socket.socket, context: ssl.SSLContext, host: str) -> None:
        self._socket = connected
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=host)

    def handshake(self) -> dict[str, Any] | None:
        """Return the server's certificate."""
        self._complete(self._tls.do_handshake)
        return self._tls.getpeercert()

    def send(self, data: memoryview) -> int:
        return self._complete(lambda: self._tls.write(data[:_MAX_WRITE_BYTES]))

    def recv(self, max_bytes: int) -> bytes:
        try:
            return self._complete(lambda: self._tls.read(max_bytes))
        except ssl.SSLEOFError:
            # HTTP marks the end of a message itself, so TLS needs no closing handshake.
            return b""

    def _complete(self, operation: Callable[[], Result]) -> Result:
        """Repeat the operation until it has received all that it needs, and send what it has written."""
        while True:
            try:
                result = operation()
            except ssl.SSLWantReadError:
                self._flush()
                self._fill()
            else:
                self._flush()
                return result

    def _flush(self) -> None:
        if self._outgoing.pending:
            self._socket.sendall(self._outgoing.read())

    def _fill(self) -> None:
        data = self._socket.recv(READ_BYTES)
        if not data:
            raise ssl.SSLEOFError(ssl.SSL_ERROR_EOF, "the server closed the connection")
        self._incoming.write(data)

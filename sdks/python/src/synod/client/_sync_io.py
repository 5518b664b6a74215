"""Connections for the blocking client, which threads and forked processes can share."""

import os
import socket
import threading
import time
import weakref
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from typing import TypeVar

from typing_extensions import Self

from synod._clock import monotonic_seconds
from synod.client._http import ConnectError, Endpoint, TransportError, TransportTimeout
from synod.client._no_answer import busy_error
from synod.client._request import MAX_LARGE_CALLS
from synod.client._sockets import READ_BYTES, describe, is_reusable
from synod.client._tls import check_role
from synod.client._tls_socket import TlsSocket

__all__ = ["Connection", "Pool", "run_blocking", "run_in_parallel", "sleep"]

Item = TypeVar("Item")
Result = TypeVar("Result")

_MAX_IDLE_CONNECTIONS = 64
"""The limit for each coordinator."""

_NO_WAIT = nullcontext()


def run_blocking(function: Callable[[], Result]) -> Result:
    """Call a function that the asyncio client would run in a thread."""
    return function()


def run_in_parallel(function: Callable[[Item], None], items: Sequence[Item], limit: int) -> None:
    """Call the function for each item, `limit` at a time. Raise the first error, and start no call after it."""
    waiting = deque(reversed(items))
    errors: list[Exception] = []
    threads = []

    def work() -> None:
        try:
            while not errors and (item := _pop(waiting)) is not None:
                function(item)
        except Exception as error:
            errors.append(error)

    try:
        # The caller's thread works too, because Python starts no threads while it exits.
        with suppress(RuntimeError):
            for _ in items[1:limit]:
                thread = threading.Thread(target=work, name="synod-client", daemon=True)
                thread.start()
                threads.append(thread)
        work()
        for thread in threads:
            thread.join()
    finally:
        waiting.clear()
    if errors:
        raise errors[0]


def sleep(seconds: float) -> None:
    """Look `time.sleep` up on each call, because gevent and eventlet may replace it after this module's import."""
    time.sleep(seconds)


class Connection:
    """A TCP or TLS connection that serves one request at a time. Its methods raise `TransportError`."""

    def __init__(self, endpoint: Endpoint, connected: socket.socket, stream: socket.socket | TlsSocket) -> None:
        self.endpoint = endpoint
        self.local_token = endpoint.local_token_for(connected)
        self.pid = os.getpid()
        self.idle_since = monotonic_seconds()
        self._socket = connected
        self._stream = stream
        self._socket_class = socket.socket

    @classmethod
    def open(cls, endpoint: Endpoint, timeout_seconds: float | None) -> Self:
        try:
            connected = socket.create_connection((endpoint.host, endpoint.port), timeout_seconds)
            try:
                connected.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                if endpoint.tls is None:
                    return cls(endpoint, connected, connected)
                secured = TlsSocket(connected, endpoint.tls.current_context(), endpoint.host)
                check_role(secured.handshake())
                return cls(endpoint, connected, secured)
            except BaseException:
                connected.close()
                raise
        except OSError as error:
            raise ConnectError(describe(error)) from error

    @property
    def is_reusable(self) -> bool:
        # A socket from before the patches of gevent or eventlet would block all greenlets.
        is_current = self.pid == os.getpid() and self._socket_class is socket.socket
        return is_current and is_reusable(self._socket.fileno(), self.idle_since)

    def send(self, data: bytes, timeout_seconds: float | None) -> None:
        unsent = memoryview(data)
        try:
            self._socket.settimeout(timeout_seconds)
            # With `sendall`, the timeout would also end a slow upload that is making progress.
            while unsent:
                unsent = unsent[self._stream.send(unsent) :]
        except OSError as error:
            raise _transport_error(error) from error

    def receive(self, timeout_seconds: float | None) -> bytes:
        """Return the next bytes, or none if the server has closed the connection."""
        try:
            self._socket.settimeout(timeout_seconds)
            return self._stream.recv(READ_BYTES)
        except OSError as error:
            raise _transport_error(error) from error

    def close(self) -> None:
        """Closing an inherited socket sends nothing, even with TLS, so the parent process can go on using it."""
        self._socket.close()


class Pool:
    """Keeps idle connections for reuse by the process that opened them.

    The pool relies on the atomic operations of a deque, because a fork could leave a lock held by a thread that
    doesn't exist in the child. For the same reason, each process has its own semaphore for large calls.
    """

    def __init__(self, endpoints: Iterable[Endpoint]) -> None:
        self.is_closed = False
        self._idle_by_url: dict[str, deque[Connection]] = {endpoint.url: deque() for endpoint in endpoints}
        self._large_calls_by_pid: dict[int, threading.Semaphore] = {}
        # A client that is never closed would otherwise cause a ResourceWarning.
        weakref.finalize(self, _close_all, self._idle_by_url.values())

    def turn(
        self, timeout_seconds: float, *, is_long_poll: bool, is_large: bool = False
    ) -> AbstractContextManager[None]:
        """Wait until a large call may run. Other calls run at once, because the number of threads limits them."""
        return self._large_turn(timeout_seconds) if is_large else _NO_WAIT

    @contextmanager
    def _large_turn(self, timeout_seconds: float) -> Iterator[None]:
        semaphore = self._large_calls_by_pid.setdefault(os.getpid(), threading.Semaphore(MAX_LARGE_CALLS))
        if not semaphore.acquire(timeout=timeout_seconds if timeout_seconds < threading.TIMEOUT_MAX else None):
            raise busy_error()
        try:
            yield
        finally:
            semaphore.release()

    def acquire(self, endpoint: Endpoint, timeout_seconds: float | None) -> Connection:
        while connection := _pop(self._idle_by_url[endpoint.url]):
            if connection.is_reusable:
                return connection
            connection.close()
        return Connection.open(endpoint, timeout_seconds)

    def release(self, connection: Connection) -> None:
        idle = self._idle_by_url[connection.endpoint.url]
        if self.is_closed or len(idle) >= _MAX_IDLE_CONNECTIONS:
            connection.close()
        else:
            connection.idle_since = monotonic_seconds()
            idle.append(connection)

    def close(self) -> None:
        self.is_closed = True
        _close_all(self._idle_by_url.values())


def _transport_error(error: OSError) -> TransportError:
    return TransportTimeout("timed out") if isinstance(error, TimeoutError) else TransportError(describe(error))


def _pop(items: deque[Item]) -> Item | None:
    try:
        return items.pop()
    except IndexError:
        return None


def _close_all(pools: Iterable[deque[Connection]]) -> None:
    for idle in pools:
        while connection := _pop(idle):
            connection.close()

"""Connections for the blocking client, which threads and forked processes can share."""

import os
import ssl
import weakref
from collections import deque
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext, suppress
from time import sleep
from typing import TypeVar

import httpx

__all__ = ["Connection", "Pool", "run_blocking", "sleep"]

Result = TypeVar("Result")

_MAX_IDLE_CONNECTIONS = 64


def run_blocking(function: Callable[[], Result]) -> Result:
    """Call a function that the asyncio client would run in a thread."""
    return function()


class Connection(httpx.HTTPTransport):
    """A transport that serves one request at a time."""

    def send(self, request: httpx.Request) -> httpx.Response:
        return self.handle_request(request)


class Pool:
    """Keeps idle connections for reuse by the process that opened them.

    The pool relies on the atomic operations of a deque, because a fork could leave a lock held by a thread that
    doesn't exist in the child.
    """

    def __init__(self, ssl_context: ssl.SSLContext) -> None:
        self.is_closed = False
        self._ssl_context = ssl_context
        self._idle: deque[tuple[int, Connection]] = deque()
        # A client that is never closed would otherwise cause a ResourceWarning.
        weakref.finalize(self, _close_all, self._idle)

    def turn(self, timeout_seconds: float, *, is_long_poll: bool) -> AbstractContextManager[None]:
        """Admit a call at once. The number of threads already limits the concurrent calls."""
        return nullcontext()

    def acquire(self) -> Connection:
        while entry := self._pop():
            pid, connection = entry
            if pid == os.getpid():
                return connection
            # Closing an inherited socket sends nothing, even with TLS, so the parent can go on using it.
            connection.close()
        return Connection(verify=self._ssl_context)

    def release(self, connection: Connection) -> None:
        if self.is_closed or len(self._idle) >= _MAX_IDLE_CONNECTIONS:
            connection.close()
        else:
            self._idle.append((os.getpid(), connection))

    def close(self) -> None:
        self.is_closed = True
        _close_all(self._idle)

    def _pop(self) -> tuple[int, Connection] | None:
        try:
            return self._idle.pop()
        except IndexError:
            return None


def _close_all(idle: deque[tuple[int, Connection]]) -> None:
    with suppress(IndexError):
        while True:
            _, connection = idle.pop()
            connection.close()

"""Connections for the asyncio client, which event loops and forked processes can share."""

import asyncio
import os
from asyncio import sleep
from asyncio import to_thread as run_blocking
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Iterable, Sequence
from contextlib import asynccontextmanager
from typing import TypeVar

import anyio
from anyio.abc import ByteStream, SocketAttribute
from typing_extensions import Self

from synod._clock import monotonic_seconds
from synod.client._http import ConnectError, Endpoint, TransportError, TransportTimeout
from synod.client._no_answer import busy_error
from synod.client._request import MAX_LARGE_CALLS
from synod.client._sockets import READ_BYTES, describe, is_reusable
from synod.client._tls import check_role

__all__ = ["AsyncConnection", "AsyncPool", "run_blocking", "run_in_parallel", "sleep"]

Item = TypeVar("Item")

# Further calls wait for their turn, so that thousands of tasks don't open thousands of sockets. Long polls and large
# calls have their own limits, so that they never delay other calls.
_MAX_CALLS = 32
_MAX_LONG_POLLS = 128

_WRITE_BYTES = 128 * 1024

_STREAM_ERRORS = (OSError, anyio.BrokenResourceError, anyio.ClosedResourceError, anyio.EndOfStream)


async def run_in_parallel(function: Callable[[Item], Awaitable[None]], items: Sequence[Item], limit: int) -> None:
    """Call the function for each item, `limit` at a time. Raise the first error, and cancel the other calls."""
    waiting = iter(items)
    errors: list[Exception] = []

    async def work() -> None:
        try:
            for item in waiting:
                await function(item)
        except Exception as error:
            errors.append(error)
            group.cancel_scope.cancel()

    async with anyio.create_task_group() as group:
        for _ in items[:limit]:
            group.start_soon(work)
    if errors:
        raise errors[0]


class AsyncConnection:
    """A TCP or TLS connection that serves one request at a time. Its methods raise `TransportError`."""

    def __init__(self, endpoint: Endpoint, stream: ByteStream) -> None:
        self.endpoint = endpoint
        self.idle_since = monotonic_seconds()
        self._stream = stream
        self._socket = stream.extra(SocketAttribute.raw_socket)
        self.local_token = endpoint.local_token_for(self._socket)

    @classmethod
    async def open(cls, endpoint: Endpoint, timeout_seconds: float | None) -> Self:
        try:
            with anyio.fail_after(timeout_seconds) as scope:
                stream = await _connect(endpoint)
        except _STREAM_ERRORS as error:
            raise _with_lateness(ConnectError(describe(error)), scope) from error
        try:
            return cls(endpoint, stream)
        except OSError as error:
            await anyio.aclose_forcefully(stream)
            raise ConnectError(describe(error)) from error

    @property
    def is_reusable(self) -> bool:
        return is_reusable(self._socket.fileno(), self.idle_since)

    async def send(self, data: bytes, timeout_seconds: float | None) -> None:
        try:
            # With a single write, the timeout would also end a slow upload that is making progress.
            for start in range(0, len(data), _WRITE_BYTES):
                with anyio.fail_after(timeout_seconds) as scope:
                    await self._stream.send(data[start : start + _WRITE_BYTES])
        except _STREAM_ERRORS as error:
            raise _with_lateness(_transport_error(error), scope) from error

    async def receive(self, timeout_seconds: float | None) -> bytes:
        """Return the next bytes, or none if the server has closed the connection."""
        try:
            with anyio.fail_after(timeout_seconds) as scope:
                return await self._stream.receive(READ_BYTES)
        except anyio.EndOfStream:
            return b""
        except _STREAM_ERRORS as error:
            raise _with_lateness(_transport_error(error), scope) from error

    async def aclose(self) -> None:
        with anyio.CancelScope(shield=True):
            await self._stream.aclose()


class _LoopState:
    """The part of a pool that works only in one event loop."""

    def __init__(self, endpoints: Iterable[Endpoint]) -> None:
        self.idle_by_url: dict[str, list[AsyncConnection]] = {endpoint.url: [] for endpoint in endpoints}
        self.calls = anyio.Semaphore(_MAX_CALLS)
        self.large_calls = anyio.Semaphore(MAX_LARGE_CALLS)
        self.long_polls = anyio.Semaphore(_MAX_LONG_POLLS)
        self.lifetime = self._close_at_end()

    async def close_idle(self) -> None:
        for idle in self.idle_by_url.values():
            while idle:
                await idle.pop().aclose()

    async def _close_at_end(self) -> AsyncGenerator[None, None]:
        """Close the connections when the loop ends. asyncio has no hook for that, but does close open generators."""
        try:
            yield
        finally:
            await self.close_idle()


class AsyncPool:
    """Keeps idle connections for reuse by the process and the event loop that opened them."""

    def __init__(self, endpoints: Sequence[Endpoint]) -> None:
        self.is_closed = False
        self._endpoints = endpoints
        self._states: dict[tuple[int, asyncio.AbstractEventLoop], _LoopState] = {}

    @asynccontextmanager
    async def turn(self, timeout_seconds: float, *, is_long_poll: bool, is_large: bool = False) -> AsyncIterator[None]:
        """Wait until another call may run."""
        state = await self._state()
        semaphore = state.long_polls if is_long_poll else state.large_calls if is_large else state.calls
        with anyio.move_on_after(timeout_seconds) as scope:
            await semaphore.acquire()
        if scope.cancelled_caught:
            raise busy_error()
        try:
            yield
        finally:
            semaphore.release()

    async def acquire(self, endpoint: Endpoint, timeout_seconds: float | None) -> AsyncConnection:
        state = await self._state()
        idle = state.idle_by_url[endpoint.url]
        while idle:
            connection = idle.pop()
            if connection.is_reusable:
                return connection
            await connection.aclose()
        return await AsyncConnection.open(endpoint, timeout_seconds)

    async def release(self, connection: AsyncConnection) -> None:
        if self.is_closed:
            await connection.aclose()
        else:
            state = await self._state()
            connection.idle_since = monotonic_seconds()
            state.idle_by_url[connection.endpoint.url].append(connection)

    async def aclose(self) -> None:
        self.is_closed = True
        state = await self._state()
        await state.close_idle()

    async def _state(self) -> _LoopState:
        key = (os.getpid(), asyncio.get_running_loop())
        if key not in self._states:
            for pid, loop in self._states.copy():
                if loop.is_closed():
                    self._states.pop((pid, loop), None)
            self._states[key] = _LoopState(self._endpoints)
            await anext(self._states[key].lifetime)
        return self._states[key]


async def _connect(endpoint: Endpoint) -> ByteStream:
    if endpoint.tls is None:
        return await anyio.connect_tcp(endpoint.host, endpoint.port)
    # At the top of this module, the import would make gevent warn when a blocking program patches `ssl` later.
    from anyio.streams.tls import TLSAttribute

    # HTTP marks the end of a message itself, so TLS needs no closing handshake.
    stream = await anyio.connect_tcp(
        endpoint.host, endpoint.port, ssl_context=endpoint.tls.current_context(), tls_standard_compatible=False
    )
    try:
        check_role(stream.extra(TLSAttribute.peer_certificate))
    except BaseException:
        await anyio.aclose_forcefully(stream)
        raise
    return stream


def _with_lateness(error: TransportError, timeout: anyio.CancelScope) -> TransportError:
    if timeout.cancelled_caught:
        error.late_seconds = anyio.current_time() - timeout.deadline
    return error


def _transport_error(error: Exception) -> TransportError:
    return TransportTimeout("timed out") if isinstance(error, TimeoutError) else TransportError(describe(error))

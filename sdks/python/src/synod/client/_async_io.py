"""Connections for the asyncio client, which event loops and forked processes can share."""

import asyncio
import os
import ssl
from asyncio import sleep
from asyncio import to_thread as run_blocking
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import asynccontextmanager

import anyio
import httpx

from synod.errors import UnavailableError

__all__ = ["AsyncConnection", "AsyncPool", "run_blocking", "sleep"]

# Further calls wait for their turn, so that thousands of tasks don't open thousands of sockets. Long polls have their
# own limit, so that waiting for jobs never delays other calls.
_MAX_CALLS = 32
_MAX_LONG_POLLS = 128


class AsyncConnection(httpx.AsyncHTTPTransport):
    """A transport that serves one request at a time. A shared one would scan all its sockets for every request."""

    async def send(self, request: httpx.Request) -> httpx.Response:
        return await self.handle_async_request(request)


class _LoopState:
    """The part of a pool that works only in one event loop."""

    def __init__(self) -> None:
        self.idle: list[AsyncConnection] = []
        self.calls = anyio.Semaphore(_MAX_CALLS)
        self.long_polls = anyio.Semaphore(_MAX_LONG_POLLS)
        self.lifetime = self._close_at_end()

    async def _close_at_end(self) -> AsyncGenerator[None, None]:
        """Close the connections when the loop ends. asyncio has no hook for that, but does close open generators."""
        try:
            yield
        finally:
            while self.idle:
                await self.idle.pop().aclose()


class AsyncPool:
    """Keeps idle connections for reuse by the process and the event loop that opened them."""

    def __init__(self, ssl_context: ssl.SSLContext) -> None:
        self.is_closed = False
        self._ssl_context = ssl_context
        self._states: dict[tuple[int, asyncio.AbstractEventLoop], _LoopState] = {}

    @asynccontextmanager
    async def turn(self, timeout_seconds: float, *, is_long_poll: bool) -> AsyncIterator[None]:
        """Wait until another call may run."""
        state = await self._state()
        semaphore = state.long_polls if is_long_poll else state.calls
        with anyio.move_on_after(timeout_seconds) as scope:
            await semaphore.acquire()
        if scope.cancelled_caught:
            raise UnavailableError(
                "the deadline passed while the call waited for this client's earlier calls",
                reason="CLIENT_BUSY",
            )
        try:
            yield
        finally:
            semaphore.release()

    async def acquire(self) -> AsyncConnection:
        state = await self._state()
        return state.idle.pop() if state.idle else AsyncConnection(verify=self._ssl_context)

    async def release(self, connection: AsyncConnection) -> None:
        if self.is_closed:
            await connection.aclose()
        else:
            state = await self._state()
            state.idle.append(connection)

    async def aclose(self) -> None:
        self.is_closed = True
        state = await self._state()
        while state.idle:
            await state.idle.pop().aclose()

    async def _state(self) -> _LoopState:
        key = (os.getpid(), asyncio.get_running_loop())
        if key not in self._states:
            for pid, loop in self._states.copy():
                if loop.is_closed():
                    self._states.pop((pid, loop), None)
            self._states[key] = _LoopState()
            await anext(self._states[key].lifetime)
        return self._states[key]

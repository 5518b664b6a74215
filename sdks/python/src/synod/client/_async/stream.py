"""Streams of events and output that resume on another coordinator."""

import math
from collections.abc import AsyncGenerator
from contextlib import aclosing
from dataclasses import replace
from typing import Generic, TypeVar

from typing_extensions import Self

from synod.client._async.calls import AsyncCalls
from synod.client._async.exchange import AsyncExchange
from synod.client._async_io import AsyncConnection, sleep
from synod.client._decode import decode
from synod.client._failover import Failover
from synod.client._http import TransportError
from synod.client._problems import error_of_problem, error_of_response
from synod.client._request import Request
from synod.client._sse import EventParser, ServerEvent
from synod.errors import SynodError

Item = TypeVar("Item")

_MEDIA_TYPE = "text/event-stream"
_MAX_SILENCE_SECONDS = 17
"""A coordinator sends something at least every 15 seconds."""
_MAX_EVENT_ID_LENGTH = 200
"""The limit of `Last-Event-ID`. A cursor in the output of a large array can be longer."""


class AsyncStream(Generic[Item]):
    """An iterator that goes on with another coordinator if its own fails, without skipping or repeating an item.

    With `async with`, the stream is open when the block starts and closed when it ends. Otherwise it opens when the
    first item is requested. A stream has a single reader, who may go on after a read failed or was interrupted.

    Attributes:
        cursor: For a stream of events, the position after the last event that was returned.
    """

    def __init__(self, calls: AsyncCalls, request: Request, model: type[Item], *, follow: bool) -> None:
        self.cursor: str = request.query.get("cursor", "")
        self._calls = calls
        self._request = request
        self._model = model
        self._deadline_seconds = math.inf if follow else calls.deadline_seconds
        self._events = self._read_from_cursor()
        self._unread: ServerEvent | None = None

    async def __aenter__(self) -> Self:
        self._unread = await self._next_event()
        if self._unread is not None and self._unread.data is None:
            self.cursor = self._unread.id or self.cursor
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.aclose()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Item:
        while event := await self._next_event():
            self.cursor = event.id or self.cursor
            if event.data is not None:
                return decode(self._model, event.data)
        raise StopAsyncIteration

    async def aclose(self) -> None:
        """End the stream and close its connection."""
        self._unread = None
        await self._events.aclose()

    async def _next_event(self) -> ServerEvent | None:
        unread, self._unread = self._unread, None
        try:
            return unread or await anext(self._events, None)
        except BaseException:
            # The exception has ended the generator, which the next read would take for the end of the stream.
            self._events = self._read_from_cursor()
            raise

    def _read_from_cursor(self) -> AsyncGenerator[ServerEvent, None]:
        return _read(self._calls, self._request, self.cursor, self._deadline_seconds)


async def _read(
    calls: AsyncCalls, request: Request, cursor: str, deadline_seconds: float
) -> AsyncGenerator[ServerEvent, None]:
    """Yield events from one connection after another. The deadline applies to each outage separately.

    The first event, which may be empty, comes as soon as the stream has a position from which it can resume.
    """
    failover = Failover(calls.coordinators, request, deadline_seconds)
    while True:
        calls.check_open()
        token = ""
        try:
            token = await calls.token()
            outgoing = _resuming(request, cursor).build(failover.endpoint, token, failover.try_seconds)
            async with aclosing(await AsyncConnection.open(failover.endpoint, outgoing.send_seconds)) as connection:
                exchange = AsyncExchange(connection, outgoing)
                await exchange.start()
                await _check_is_stream(exchange, failover.endpoint.url)
                failover.succeeded()
                if not request.starts_now:
                    yield ServerEvent(id=None, type="", data=None)
                parser = EventParser()
                while chunk := await exchange.read_chunk():
                    calls.check_open()
                    for event in parser.feed(chunk):
                        if event.type == "end":
                            return
                        if event.type == "problem":
                            raise error_of_problem(event.data)
                        cursor = event.id or cursor
                        yield event
                        failover.restart()
            raise TransportError("the stream ended early")
        except SynodError as failure:
            pause_seconds = failover.failed(calls.note_refusal(failure, token))
        except TransportError as failure:
            pause_seconds = failover.failed(failure)
        await sleep(pause_seconds)


def _resuming(request: Request, cursor: str) -> Request:
    headers = {"Accept": _MEDIA_TYPE}
    if len(cursor) > _MAX_EVENT_ID_LENGTH:
        request = replace(request, query={**request.query, "cursor": cursor})
    elif cursor and cursor != request.query.get("cursor"):
        headers["Last-Event-ID"] = cursor
    return replace(request, headers=headers, hold_seconds=_MAX_SILENCE_SECONDS)


async def _check_is_stream(exchange: AsyncExchange, url: str) -> None:
    if not exchange.response.header("Content-Type").startswith(_MEDIA_TYPE):
        raise error_of_response(exchange.response, await exchange.read_body(), url)

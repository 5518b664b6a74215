"""One HTTP request and its response."""

from synod.client._async_io import AsyncConnection
from synod.client._http import HttpRequest, Response, TransportError, TransportTimeout, with_token


class AsyncExchange:
    """Its methods raise `TransportError`. After any exception, the connection must be closed."""

    def __init__(self, connection: AsyncConnection, request: HttpRequest) -> None:
        self.response = Response()
        self._connection = connection
        self._request = request

    async def start(self) -> None:
        """Send the request, and wait for the response's status and headers."""
        token = self._connection.local_token
        data = with_token(self._request.data, token) if token else self._request.data
        try:
            await self._connection.send(data, self._request.send_seconds)
        except TransportTimeout:
            raise
        except TransportError:
            # A server may refuse a request and hang up before it has read the body. Its answer says why.
            pass
        while not self.response.has_head:
            await self._receive()

    async def read_body(self) -> bytes:
        while not self.response.is_complete:
            await self._receive()
        return self.response.take_body()

    async def read_chunk(self) -> bytes:
        """Return the next part of the body as soon as it arrives, or no bytes at the body's end."""
        while not (chunk := self.response.take_body()) and not self.response.is_complete:
            await self._receive()
        return chunk

    async def _receive(self) -> None:
        self.response.feed(await self._connection.receive(self._request.receive_seconds))

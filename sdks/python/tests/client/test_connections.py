"""The client's use of HTTP connections, against servers that behave like various proxies."""

import asyncio
import socket
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from synod import errors
from synod.client import AsyncClient, Client
from synod.client._request import Request

pytestmark = [pytest.mark.anyio, pytest.mark.filterwarnings("error")]

Send = Callable[[str, Request], Awaitable[dict[str, Any]]]

# A request with one round fails at the first broken connection, and its only try never times out.
ONCE: dict[str, Any] = {"is_one_round": True, "min_try_seconds": 300}
DEADLINE = timedelta(seconds=300)


class Server(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.answer(200, b'{"stamp": "1"}' if self.path == "/v1/cluster/stamp" else b"{}")

    def answer(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@contextmanager
def serve(handler: type[Server]) -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@pytest.fixture(params=["blocking", "asyncio"])
async def send(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Send]:
    """Sends a request through one client for each URL."""
    monkeypatch.setattr("synod.client._sockets._MAX_IDLE_SECONDS", DEADLINE.total_seconds())
    blocking: dict[str, Client] = {}
    asynchronous: dict[str, AsyncClient] = {}

    async def send_blocking(url: str, outgoing: Request) -> dict[str, Any]:
        client = blocking.setdefault(url, Client(url, deadline=DEADLINE))
        return await asyncio.to_thread(client._calls.send, outgoing)

    async def send_async(url: str, outgoing: Request) -> dict[str, Any]:
        return await asynchronous.setdefault(url, AsyncClient(url, deadline=DEADLINE))._calls.send(outgoing)

    yield send_blocking if request.param == "blocking" else send_async
    for client in blocking.values():
        client.close()
    for async_client in asynchronous.values():
        await async_client.aclose()


async def test_calls_share_a_connection_until_it_has_been_idle_for_long(
    send: Send, monkeypatch: pytest.MonkeyPatch
) -> None:
    connections = []

    class Counting(Server):
        def setup(self) -> None:
            super().setup()
            connections.append(self.connection)

    with serve(Counting) as url:
        await send(url, Request("GET", "/", **ONCE))
        await send(url, Request("GET", "/", **ONCE))
        assert len(connections) == 1
        monkeypatch.setattr("synod.client._sockets._MAX_IDLE_SECONDS", 0)
        await send(url, Request("GET", "/", **ONCE))
        assert len(connections) == 2


async def test_an_idle_connection_that_the_server_has_closed_is_not_used(send: Send) -> None:
    has_closed = threading.Event()

    class Closing(Server):
        def do_GET(self) -> None:
            super().do_GET()
            self.connection.shutdown(socket.SHUT_WR)
            has_closed.set()

    with serve(Closing) as url:
        await send(url, Request("GET", "/", **ONCE))
        has_closed.wait()
        assert await send(url, Request("GET", "/", **ONCE)) == {}


# asyncio closes a socket as soon as a write fails, so its client gets only the answers of servers that read on.
@pytest.mark.parametrize("send", ["blocking"], indirect=True)
async def test_a_refusal_is_read_although_the_server_hangs_up_during_the_upload(send: Send) -> None:
    class Refusing(Server):
        def do_POST(self) -> None:
            self.close_connection = True
            self.answer(413, b"")

    with serve(Refusing) as url, pytest.raises(errors.InvalidArgumentError, match="413"):
        await send(url, Request("POST", "/", content=bytes(16 * 1024 * 1024), **ONCE))


async def test_an_answer_that_breaks_off_leaves_the_outcome_unknown(send: Send) -> None:
    class Breaking(Server):
        def do_POST(self) -> None:
            self.close_connection = True
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n{}")

    with serve(Breaking) as url, pytest.raises(errors.UnavailableError) as caught:
        await send(url, Request("POST", "/", **ONCE))
    assert caught.value.may_have_taken_effect


async def test_the_environments_proxy_is_ignored(send: Send, monkeypatch: pytest.MonkeyPatch) -> None:
    class Proxy(Server):
        def do_GET(self) -> None:
            self.answer(403, b"")

    with serve(Proxy) as proxy_url, serve(Server) as url:
        monkeypatch.delenv("no_proxy", raising=False)
        monkeypatch.delenv("NO_PROXY", raising=False)
        monkeypatch.setenv("http_proxy", proxy_url)
        assert await send(url, Request("GET", "/", **ONCE)) == {}

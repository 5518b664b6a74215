import asyncio
import json
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from synod.client import AsyncClient, Client
from synod.client._request import LARGE_BODY_BYTES, MAX_LARGE_CALLS
from synod.models import JobSpec

SMALL: JobSpec = {"exec": {"command": "true"}}
LARGE: JobSpec = {"exec": {"command": "true", "stdin": bytes(1_000_000)}}
BURST = 3 * MAX_LARGE_CALLS
DEADLINE = timedelta(minutes=10)


class SlowCoordinator(ThreadingHTTPServer):
    """Holds all large submissions until it has answered a small one."""

    request_queue_size = BURST

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.arrivals = threading.Semaphore(0)
        self.has_small = threading.Event()
        self.large_try_seconds: list[int] = []
        self.held = 0

    def wait_for_large_calls(self) -> None:
        for _ in range(MAX_LARGE_CALLS):
            self.arrivals.acquire()


class Handler(BaseHTTPRequestHandler):
    server: SlowCoordinator

    def do_GET(self) -> None:
        self.answer({"stamp": "1"})

    def do_POST(self) -> None:
        if len(self.rfile.read(int(self.headers["Content-Length"]))) >= LARGE_BODY_BYTES:
            self.server.large_try_seconds.append(int(self.headers["Prefer"].removeprefix("wait=")))
            self.server.arrivals.release()
            self.server.has_small.wait()
        else:
            self.server.held = len(self.server.large_try_seconds)
            self.server.has_small.set()
        self.answer({"jobId": "job", "replayed": False})

    def answer(self, fields: dict[str, object]) -> None:
        body = json.dumps(fields).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture
def coordinator() -> Iterator[SlowCoordinator]:
    with SlowCoordinator() as server:
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.has_small.set()
        server.shutdown()


def check_turns(coordinator: SlowCoordinator) -> None:
    assert coordinator.held == MAX_LARGE_CALLS
    assert len(coordinator.large_try_seconds) == BURST
    assert min(coordinator.large_try_seconds) > 30


def test_large_calls_of_threads_take_turns_with_long_tries_and_a_small_one_passes(coordinator: SlowCoordinator) -> None:
    with Client(coordinator.url, deadline=DEADLINE) as client, ThreadPoolExecutor(BURST) as threads:
        burst = threads.map(client.submit, BURST * [LARGE])
        coordinator.wait_for_large_calls()
        client.submit(SMALL)
        assert list(burst) == BURST * ["job"]
    check_turns(coordinator)


@pytest.mark.anyio
async def test_large_calls_of_tasks_take_turns_with_long_tries_and_a_small_one_passes(
    coordinator: SlowCoordinator,
) -> None:
    async with AsyncClient(coordinator.url, deadline=DEADLINE) as client:
        burst = asyncio.gather(*(client.submit(LARGE) for _ in range(BURST)))
        await asyncio.to_thread(coordinator.wait_for_large_calls)
        await client.submit(SMALL)
        assert await burst == BURST * ["job"]
    check_turns(coordinator)

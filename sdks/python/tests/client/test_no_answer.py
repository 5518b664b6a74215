import asyncio
import os
import resource
import socket
import time
from collections.abc import Iterator
from datetime import timedelta

import pytest

from synod.client import AsyncClient, Client
from synod.errors import UnavailableError

DEADLINE = timedelta(milliseconds=300)


@pytest.fixture
def silent_url() -> Iterator[str]:
    """A port that accepts connections and never answers."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield f"http://127.0.0.1:{server.getsockname()[1]}"


def test_a_timeout_on_an_open_connection_does_not_blame_the_address(silent_url: str) -> None:
    with Client(silent_url, deadline=DEADLINE) as client, pytest.raises(UnavailableError, match="was connected"):
        client.get("job")


def test_a_client_without_file_descriptors_says_so(silent_url: str) -> None:
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    with Client(silent_url, deadline=DEADLINE) as client, pytest.raises(UnavailableError) as raised:
        lowest_free = os.open(os.devnull, os.O_RDONLY)
        os.close(lowest_free)
        resource.setrlimit(resource.RLIMIT_NOFILE, (lowest_free, limits[1]))
        try:
            client.get("job")
        finally:
            resource.setrlimit(resource.RLIMIT_NOFILE, limits)
    assert raised.value.reason == "OUT_OF_DESCRIPTORS"


def test_a_timeout_in_a_blocked_event_loop_names_the_loop(silent_url: str) -> None:
    def block_the_loop() -> None:
        time.sleep(0.6)
        asyncio.get_running_loop().call_soon(block_the_loop)

    async def call() -> None:
        async with AsyncClient(silent_url, deadline=DEADLINE) as client:
            asyncio.get_running_loop().call_soon(block_the_loop)
            await client.get("job")

    with pytest.raises(UnavailableError, match="this process was overloaded"):
        asyncio.run(call())

"""A real Redis for the tests, and a relay that stops a client at a chosen command."""

import os
import select
import socket
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from .harness import until

_FETCH = Path(__file__).parents[4] / "tools/fetch/servers.mjs"


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


@contextmanager
def redis_server(directory: Path, port: int, *settings: str, is_sentinel: bool = False) -> Iterator[None]:
    """`settings` are further lines of the configuration file."""
    found = subprocess.run(["node", _FETCH, "redis-server"], capture_output=True, text=True, check=False)
    if found.returncode != 0:
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)(found.stderr)
    configuration = directory / f"redis-{port}.conf"
    configuration.write_text("\n".join(["bind 127.0.0.1", f"port {port}", f'dir "{directory}"', *settings, ""]))
    command = [found.stdout.strip(), str(configuration), *(["--sentinel"] if is_sentinel else [])]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as server:
        try:
            until(lambda: server.poll() is not None or _listens(port))
            assert server.returncode is None
            yield
        finally:
            server.kill()


def _listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Relay:
    """Passes connections on to Redis, but holds back one request that contains `text`, or the reply to it."""

    def __init__(self, redis_port: int, text: bytes, *, after: int = 0, holds_reply: bool = False) -> None:
        """`after` is the number of such requests that pass first."""
        self.is_holding = threading.Event()
        self._redis_port = redis_port
        self._text = text
        self._left = after
        self._holds_reply = holds_reply
        self._is_released = threading.Event()
        self._is_closed = False
        self._server = socket.create_server(("127.0.0.1", 0))
        self.port = self._server.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def release(self) -> None:
        self._is_released.set()

    def close(self) -> None:
        """Drops what is held."""
        self._is_closed = True
        self.release()
        with suppress(OSError):
            self._server.shutdown(socket.SHUT_RDWR)
        self._server.close()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                threading.Thread(target=self._relay, args=[self._server.accept()[0]], daemon=True).start()

    def _relay(self, client: socket.socket) -> None:
        with suppress(OSError), client, socket.create_connection(("127.0.0.1", self._redis_port)) as server:
            holds_next_reply = False
            while True:
                source = select.select([client, server], [], [])[0][0]
                if not (data := source.recv(1 << 16)):
                    return
                is_chosen = source is client and self._is_chosen(data)
                if (is_chosen and not self._holds_reply) or (holds_next_reply and source is server):
                    self.is_holding.set()
                    self._is_released.wait()
                    if self._is_closed:
                        return
                holds_next_reply |= is_chosen
                (server if source is client else client).sendall(data)

    def _is_chosen(self, request: bytes) -> bool:
        if self._text not in request:
            return False
        self._left -= 1
        return self._left == -1

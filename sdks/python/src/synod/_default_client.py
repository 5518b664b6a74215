"""The client through which `.delay` submits."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, Protocol

if TYPE_CHECKING:
    from synod.client import Client

worker_connection: dict[str, Any] = {}
"""In a worker's process, the arguments with which a `Client` reaches the worker's cluster. Empty elsewhere."""

broker_addresses: list[str] | None = None
"""The hosts of Celery's broker URL, once Celery has connected. They take the place of `SYNOD_ADDRESS`."""

run_blocking: Callable[..., Awaitable[Any]] = asyncio.to_thread
"""How `.adelay` calls the default client. `synod.django` replaces it, to choose the thread of eager tasks."""


class HasBlockingTwin(Protocol):
    """An asynchronous client that can be the default, such as `synod.testing.AsyncTestClient`."""

    def _blocking_twin(self) -> Client: ...


class _LazyClient:
    """Creates a client on the first call, and returns the same one from then on.

    It has no lock, which a fork could inherit while it is held. Threads that race may each create a client, but all of
    them use the first.
    """

    def __init__(self, create: Callable[[], Client | HasBlockingTwin]) -> None:
        self.create = create
        self._created: list[Client] = []

    def __call__(self) -> Client:
        if not self._created:
            self._created.append(_as_blocking(self.create()))
        return self._created[0]


def _create_client() -> Client:
    # The client is imported on first use, so that a worker's processes start quickly.
    from synod.client import Client

    return Client(**worker_connection) if worker_connection else Client(broker_addresses)


def _as_blocking(client: Any) -> Client:
    if not hasattr(client, "submit"):
        raise TypeError(f"the default client must be a synod.Client or a function that returns one, not {client!r}")
    if not inspect.iscoroutinefunction(client.submit):
        blocking: Client = client
    elif hasattr(client, "_blocking_twin"):
        blocking = client._blocking_twin()
    else:
        raise TypeError("the default client must be a synod.Client, not an AsyncClient: `.adelay` uses it too")
    return blocking


_create_from_settings: Callable[[], Client] = _create_client
_default = _LazyClient(_create_from_settings)
_test_client: ContextVar[_LazyClient | None] = ContextVar("synod_test_client", default=None)


def default_client() -> Client:
    """Returns the client that `.delay` uses. Threads and forked processes can share it. Don't close it.

    Unless `set_default_client` has replaced it, it is created on first use: in a worker with the worker's address and
    credentials, and elsewhere from `SYNOD_ADDRESS` and the other variables. While a test client runs a job, that job
    gets the test client.
    """
    return (_test_client.get() or _default)()


def set_default_client(client: Client | HasBlockingTwin | Callable[[], Client] | None) -> Callable[[], Client]:
    """Replaces the default client of this process.

    Takes a client, a function that creates one on first use, or None for a new client with the default settings.
    Returns a value with which another call restores the previous client.
    """
    global _default
    previous = _default
    if client is None:
        _default = _LazyClient(_create_from_settings)
    elif callable(client) and (isinstance(client, type) or not hasattr(client, "submit")):
        _default = _LazyClient(client)
    else:
        blocking = _as_blocking(client)
        _default = _LazyClient(lambda: blocking)
    return previous


def use_settings(create: Callable[[], Client]) -> None:
    """Lets a framework's settings replace the variables. A client that the application has set stays the default."""
    global _create_from_settings, _default
    if _default.create is _create_from_settings:
        _default = _LazyClient(create)
    _create_from_settings = create


def connect_as_worker(connection: Mapping[str, Any]) -> None:
    """A worker's process calls this before it imports the user's modules."""
    worker_connection.update(connection)


@contextmanager
def submitting_to(client: Client | HasBlockingTwin) -> Iterator[None]:
    """Makes a test client the default for the job that it runs, so that the job never reaches a real cluster."""
    token = _test_client.set(_LazyClient(lambda: client))
    try:
        yield
    finally:
        _test_client.reset(token)

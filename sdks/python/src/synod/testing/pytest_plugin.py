"""Fixtures that pytest loads wherever this package is installed."""

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager

import pytest

from synod._default_client import set_default_client
from synod._warnings import warn_once
from synod.client import Client
from synod.testing.clients import TestClient
from synod.testing.cluster import LocalCluster, is_setting


@contextmanager
def _as_default(client: Client) -> Iterator[None]:
    app = sys.modules.get("synod.django.apps")
    if app and app.SynodConfig.has_started and app._settings.is_eager():
        message = 'a Synod fixture overrides SYNOD["EAGER"], so jobs don\'t run at once: use only one of the two'
        warn_once(os.environ.get("PYTEST_CURRENT_TEST"), message)
    previous = set_default_client(client)
    try:
        yield
    finally:
        set_default_client(previous)


@pytest.fixture
def synod_test_client() -> Iterator[TestClient]:
    """A `TestClient` that gets the jobs of `.delay` during the test. Its `drain()` runs them."""
    client = TestClient()
    with _as_default(client):
        yield client


@pytest.fixture(scope="session")
def synod_cluster() -> Iterator[LocalCluster]:
    """A real cluster of one coordinator and one agent, shared by all tests. For others, use `LocalCluster` directly."""
    with LocalCluster() as cluster:
        yield cluster


@pytest.fixture
def synod_client(synod_cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch) -> Iterator[Client]:
    """A client of `synod_cluster`. During the test, `.delay` and new clients reach that cluster too."""
    for name in filter(is_setting, list(os.environ)):
        monkeypatch.delenv(name)
    for name, value in synod_cluster.env.items():
        monkeypatch.setenv(name, value)
    with synod_cluster.client() as client, _as_default(client):
        yield client


@pytest.fixture
def synod_worker(synod_cluster: LocalCluster) -> Iterator[Callable[..., str]]:
    """A function that starts a worker for the rest of the test and returns its id: `synod_worker("app.tasks")`.

    During the test, `.delay` reaches the worker's cluster.
    """
    with synod_cluster.client() as client, _as_default(client), ExitStack() as workers:
        yield lambda *modules, args=(): workers.enter_context(synod_cluster.worker(*modules, args=args))

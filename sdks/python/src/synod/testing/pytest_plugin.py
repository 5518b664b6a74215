"""Fixtures that pytest loads wherever this package is installed."""

import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack

import pytest

from synod.client import Client
from synod.testing.cluster import LocalCluster, is_setting


@pytest.fixture(scope="session")
def synod_cluster() -> Iterator[LocalCluster]:
    """A real cluster of one coordinator and one agent, shared by all tests. For others, use `LocalCluster` directly."""
    with LocalCluster() as cluster:
        yield cluster


@pytest.fixture
def synod_client(synod_cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch) -> Iterator[Client]:
    """A client of `synod_cluster`. During the test, the environment leads new clients to that cluster too."""
    for name in filter(is_setting, list(os.environ)):
        monkeypatch.delenv(name)
    for name, value in synod_cluster.env.items():
        monkeypatch.setenv(name, value)
    with synod_cluster.client() as client:
        yield client


@pytest.fixture
def synod_worker(synod_cluster: LocalCluster) -> Iterator[Callable[..., str]]:
    """A function that starts a worker for the rest of the test and returns its id: `synod_worker("app.tasks")`."""
    with ExitStack() as workers:
        yield lambda *modules, args=(): workers.enter_context(synod_cluster.worker(*modules, args=args))

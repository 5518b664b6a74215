"""Fixtures that pytest loads wherever this package is installed."""

from collections.abc import Iterator

import pytest

from synod.testing.cluster import LocalCluster


@pytest.fixture(scope="session")
def synod_cluster() -> Iterator[LocalCluster]:
    """A real cluster of one coordinator and one agent, shared by all tests. For others, use `LocalCluster` directly."""
    with LocalCluster() as cluster:
        yield cluster

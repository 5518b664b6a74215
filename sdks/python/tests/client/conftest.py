import os
import uuid
from collections.abc import Iterator

import pytest

from synod.client import Client
from synod.testing.cluster import LocalCluster, is_setting


@pytest.fixture(autouse=True)
def _without_settings(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in filter(is_setting, list(os.environ)):
        monkeypatch.delenv(name)


@pytest.fixture
def client(synod_cluster: LocalCluster) -> Iterator[Client]:
    with Client(synod_cluster.addresses) as client:
        yield client


@pytest.fixture
def name() -> str:
    """A name for a queue, schedule or key that no other test uses."""
    return f"test-{uuid.uuid4().hex[:12]}"
